//! Removes the entries that a session had given up, and that a restore of the cluster has brought back. The session
//! would renew them for ever, and nobody else would get those locks.

use std::sync::Arc;
use std::time::Duration;

use super::changes::Changes;
use super::entry::Remover;
use super::requests::{permit, until_answered, wait};
use crate::client::dispatcher::Dispatcher;
use crate::client::session::request::is_refusal;
use crate::client::session::{FormerKeys, Session, request};
use crate::common::error::Result;
use crate::common::log::Level;
use crate::rt::clock;
use crate::rt::hold::Hold;
use crate::types::kv::range::KeyRange;
use crate::types::kv::watch::WatchSettings;
use crate::types::lease::{LeaseCall, LeaseInfo};
use crate::types::value::Value;
use crate::v3::lock_queue::EntryKey;
use crate::v3::refusal_code::RefusalCode;

/// A session that ends with its lock needs no watch. Nothing is missed, because the first start counts as a reconnect.
const START_DELAY: Duration = Duration::from_secs(1);

/// Records that a session gives up an entry. From the first one on, a task looks for them after each reconnect.
pub fn remember(session: &Session, key: &[u8]) {
    if session.hold().ended().is_some() || !session.former_keys().add(key) {
        return;
    }
    let (client, hold) = (session.client(), session.hold());
    // Without a background thread nothing renews the session either.
    _ = client.spawn(|pool| {
        let dispatcher = client.background_dispatcher(pool).with_context(Some(hold.kept_context(None)));
        let search =
            Search { dispatcher, lease: session.lease(), hold: hold.clone(), keys: session.former_keys().clone() };
        let watched = key.to_vec();
        async move { drop(search.run(&watched).await) }
    });
}

/// Holds no `Session`, which would keep the lease renewed.
struct Search {
    dispatcher: Dispatcher,
    lease: i64,
    hold: Hold,
    keys: Arc<FormerKeys>,
}

impl Search {
    /// Only the starts of the watch matter, so any key serves that the user may read.
    async fn run(&self, watched: &[u8]) -> Result<()> {
        let dispatcher = &self.dispatcher;
        let settings = WatchSettings { skip_puts: true, skip_deletes: true, ..WatchSettings::default() };
        wait(dispatcher, Box::pin(clock::sleep(START_DELAY))).await?;
        let mut starts = Changes::new(dispatcher, KeyRange::single(watched)?, settings)?;
        loop {
            wait(dispatcher, Box::pin(async { _ = starts.after(0).await })).await?;
            match until_answered(dispatcher, &|| Box::pin(self.read_lease())).await {
                Ok(info) => {
                    let LeaseInfo { keys, .. } = info.into_object()?;
                    let keys =
                        keys.iter().filter_map(|key| key.strip_suffix(b"\0")).filter(|key| self.keys.contains(key));
                    keys.filter_map(|key| EntryKey::parse(key, self.lease)).for_each(|key| self.remove(key));
                }
                Err(error) if is_refusal(&error, RefusalCode::PermissionDenied) => {
                    let text =
                        format!("a session cannot look for lock entries that a restore has brought back: {error}");
                    dispatcher.cluster().config.log.write(Level::Warn, &text);
                }
                Err(_) => {}
            }
        }
    }

    async fn read_lease(&self) -> Result<Value> {
        let _permit = permit(&self.dispatcher).await?;
        let get = LeaseCall::Get { id: self.lease, with_keys: true };
        request::with_timeout(&self.dispatcher, |dispatcher| dispatcher.lease(get)).await
    }

    /// In a task of its own, because the session may hold that lock again.
    fn remove(&self, key: EntryKey) {
        let dispatcher = self.dispatcher.clone();
        let remover = Remover::new(dispatcher.state.locks.slot(key), self.hold.clone());
        super::spawn(&self.dispatcher, Box::pin(async move { drop(remover.remove_restored(&dispatcher).await) }));
    }
}
