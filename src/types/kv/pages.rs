//! The pages of a scan between their arrival and the moment at which the application takes them. A call returns a claim
//! to a page and not the page itself, so a future that nobody takes loses no keys.

use std::collections::VecDeque;
use std::sync::Arc;

use super::response::KvResponse;
use crate::common::error::Result;
use crate::common::mutex::{Mutex, MutexGuard};

/// Holds more than one page only if the application has several calls open at once.
#[derive(Default)]
pub struct Pages(Mutex<State>);

#[derive(Default)]
struct State {
    pages: VecDeque<KvResponse>,
    /// Exceeds the number of pages only at the end of the scan.
    claims: usize,
}

/// The right to take the oldest page. Dropping it leaves the page to the next call.
pub struct PageClaim(Option<Arc<Pages>>);

impl Pages {
    pub fn has_unclaimed(&self) -> bool {
        let state = self.state();
        state.pages.len() > state.claims
    }

    /// Adds a page, if there is a new one, and claims one.
    pub fn claim(self: &Arc<Pages>, new: Option<KvResponse>) -> PageClaim {
        let mut state = self.state();
        state.pages.extend(new);
        state.claims += 1;
        PageClaim(Some(self.clone()))
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock()
    }
}

impl PageClaim {
    /// Passes the page to `receive`, unless the scan has ended. The page stays if `receive` fails.
    pub fn take(mut self, receive: &dyn Fn(&KvResponse) -> Result<()>) -> Result<()> {
        let Some(pages) = self.0.take() else { return Ok(()) };
        let mut state = pages.state();
        state.claims -= 1;
        state.pages.front().map_or(Ok(()), receive)?;
        state.pages.pop_front();
        Ok(())
    }
}

impl Drop for PageClaim {
    fn drop(&mut self) {
        if let Some(pages) = &self.0 {
            pages.state().claims -= 1;
        }
    }
}
