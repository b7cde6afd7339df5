//! The client that gets the copies.

use std::io::{self, IsTerminal};

use etcd_client::Protocol;

use super::arguments::Destination;
use crate::arguments::Global;
use crate::connection::{Connection, Settings};
use crate::failure::{Failure, Result};
use crate::input;
use crate::output::text::escaped;

/// How errors name this side.
pub const SUBJECT: &[u8] = b"(destination)";

const OPTIONS: &str = "--to, --to-user, --to-cacert, --to-cert, --to-key, --to-key-password and --to-v3-root";

pub fn connect(global: &Global, arguments: &Destination, source: &Connection) -> Result<Connection> {
    let mut settings =
        if arguments.to.is_some() { of_other_cluster(global, arguments, source)? } else { source.settings.clone() };
    settings.origins.destination_options = Some(OPTIONS);
    settings.config = settings.config.protocol(Protocol::V3);
    settings.set("v3_root", arguments.to_v3_root.as_ref(), "--to-v3-root")?;
    if let Some(user) = &arguments.to_user {
        log_in(&mut settings, user)?;
    }
    settings.connect(global, Some(SUBJECT))
}

/// Begins anew, so that no secret of the source can reach another cluster.
fn of_other_cluster(global: &Global, arguments: &Destination, source: &Connection) -> Result<Settings> {
    let mut settings = Settings::new("migrate");
    settings.config = settings.config.request_timeout(source.client.request_timeout().unwrap_or_default());
    settings.set("ca_file", arguments.to_cacert.as_ref(), "--to-cacert")?;
    settings.set("key_file", arguments.to_key.as_ref(), "--to-key")?;
    settings.set_key_password(arguments.to_key_password.as_ref(), "--to-key-password")?;
    settings.set("cert_file", arguments.to_cert.as_ref(), "--to-cert")?;
    settings.set("v3_root", global.v3_root.as_ref(), "--v3-root")?;
    settings.set("endpoints", arguments.to.as_ref(), "--to")?;
    Ok(settings)
}

/// ETCD_PASSWORD belongs to the source, so a script passes this password on stdin.
fn log_in(settings: &mut Settings, user: &str) -> Result<()> {
    let refuse = |why: &str| Failure::usage(format_args!("--to-user: {why}"));
    // The argument is not shown, because other tools accept a password after the colon.
    if user.contains(':') {
        return Err(refuse("takes the name alone, without a colon; the password is asked for, or read from stdin"));
    }
    let is_asked = io::stdin().is_terminal();
    let password = if is_asked { input::ask_password(user) } else { input::password_from_stdin() };
    let Some(password) = password.map_err(|why| refuse(&why))? else {
        return Err(refuse(&format!("the password of '{}' is missing: give it as a line on stdin", escaped(user))));
    };
    settings.config = settings.config.clone().credentials(user, &password);
    settings.origins.set_login(format!("--to-user and {}", if is_asked { "the prompt" } else { "stdin" }));
    settings.origins.note_login_text("--to-user", user);
    settings.origins.note_login_text("The password of --to-user", &password);
    Ok(())
}
