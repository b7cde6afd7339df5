//! From the global options and the environment to a client.

use std::collections::BTreeMap;
use std::env;
use std::ffi::OsStr;
use std::io::{self, IsTerminal};
use std::time::Duration;

use etcd_client::{Client, Config, Error, ErrorKind, LogLevel, Wording};

use crate::advice::{self, Origins};
use crate::arguments::Global;
use crate::failure::{Exit, Failure, Reporter, Result, message};
use crate::input;
use crate::output::text::escaped;
use crate::output::{json, tell};

/// How long the end of the program waits for the library to revoke its leases and to stop its threads.
pub const CLOSE_TIMEOUT: Duration = Duration::from_secs(5);

/// A client, and the way to print its errors. Dropping it closes the client.
pub struct Connection {
    pub client: Client,
    pub reporter: Reporter,
    /// Further clients begin with a copy of these, because a certificate in a pipe can be read only once.
    pub settings: Settings,
}

impl Connection {
    pub fn open(global: &Global, command: &'static str) -> Result<Connection> {
        Settings::of(global, command)?.connect(global, None)
    }
}

impl Drop for Connection {
    fn drop(&mut self) {
        // The command has finished, so an error changes nothing.
        self.client.close(CLOSE_TIMEOUT).ok();
    }
}

/// A configuration, and which options have given it.
#[derive(Clone)]
pub struct Settings {
    pub config: Config,
    pub origins: Origins,
    command: &'static str,
}

impl Settings {
    /// Has the library's defaults, and reads no variable.
    pub fn new(command: &'static str) -> Settings {
        Settings { config: Config::new().log_wording(Wording::Etcdc), origins: Origins::default(), command }
    }

    /// Has the options, and the variables where there is no option. It may ask for a password.
    pub fn of(global: &Global, command: &'static str) -> Result<Settings> {
        let is_filled = |path: Option<&OsStr>| path.is_some_and(|path| !path.is_empty());
        if is_filled(global.key.as_deref())
            && !is_filled(global.cert.as_deref())
            && env::var_os("ETCDCTL_CERT").is_none()
        {
            return Err(Failure::usage("--key belongs to a --cert, which is missing"));
        }
        let mut settings = Settings::new(command);
        settings.set_timeout(global.timeout.as_deref().unwrap_or_default())?;
        settings.set("ca_file", global.cacert.as_ref(), "--cacert")?;
        settings.set("key_file", global.key.as_ref(), "--key")?;
        match &global.key_password {
            Some(password) => settings.set_key_password(Some(password), "--key-password")?,
            None => settings.set_key_password(env::var_os("ETCD_KEY_PASSWORD"), "ETCD_KEY_PASSWORD")?,
        }
        settings.set("cert_file", global.cert.as_ref(), "--cert")?;
        settings.set("v3_root", global.v3_root.as_ref(), "--v3-root")?;
        settings.set("protocol", global.protocol.as_ref(), "--protocol")?;
        // v2 lists a whole store in one response, and these commands have no option that could raise the limit.
        settings.config = settings.config.set("max_response_bytes", u32::MAX.to_string());
        if global.endpoints.is_none() {
            advice::refuse_two_clusters().map_err(Failure::usage)?;
        }
        settings.set("endpoints", global.endpoints.as_ref(), "--endpoints")?;
        settings.read_login(global)?;
        settings.config = settings.config.fill_from_env(&[]);
        Ok(settings)
    }

    /// Sets the library's setting `name` if there is a value. `source` is the option or the variable that gave it.
    pub fn set(&mut self, name: &str, value: Option<impl AsRef<OsStr>>, source: &str) -> Result<()> {
        let Some(value) = value else { return Ok(()) };
        self.config = self.config.clone().set(name, value.as_ref().as_encoded_bytes());
        self.config
            .check()
            .map_err(|error| Failure::usage(format_args!("{}\nThat setting is from {source}.", message(&error))))
    }

    pub fn set_key_password(&mut self, password: Option<impl AsRef<OsStr>>, source: &str) -> Result<()> {
        if password.is_some() {
            self.origins.key_password = Some(source.to_owned());
        }
        self.set("key_password", password, source)
    }

    /// Creates the client, which sends nothing yet. An error is printed with `subject`.
    pub fn connect(self, global: &Global, subject: Option<&[u8]>) -> Result<Connection> {
        let has_several_endpoints = self.config.endpoint_count() > 1;
        let reporter = Reporter {
            command: self.command,
            is_json: global.json,
            lists_attempts: global.verbose > 0 && has_several_endpoints,
            origins: self.origins.clone(),
        };
        let config = self.config_with_log(global);
        let refuse = |error: Error| {
            reporter.print(subject, &error);
            // Nothing has been sent yet, so a failure of TLS means that its files are unusable.
            Failure::printed(if error.kind() == ErrorKind::Tls { Exit::Usage } else { Exit::of(&error) })
        };
        let client = Client::new(config).map_err(refuse)?;
        Ok(Connection { client, reporter, settings: self })
    }

    /// The configuration of a client that prints its log.
    pub fn config_with_log(&self, global: &Global) -> Config {
        let is_json = global.json;
        let level = log_level(global, self.command, self.config.endpoint_count() > 1);
        self.config.clone().log(level, move |level, message| print_log(is_json, level, message))
    }

    fn set_timeout(&mut self, text: &str) -> Result<()> {
        if text.is_empty() {
            return Ok(());
        }
        // The library wants a unit.
        let seconds = text.parse().ok().and_then(|seconds| Duration::try_from_secs_f64(seconds).ok());
        self.config = match seconds {
            Some(seconds) if seconds.as_secs() <= 1_000_000_000 => self.config.clone().request_timeout(seconds),
            _ => self.config.clone().set("request_timeout", text),
        };
        self.config.check().map_err(|_| {
            let expected = "a number of seconds, such as 5 or 0.5, or a duration such as 500ms";
            Failure::usage(format_args!("--timeout: '{}' is not {expected}", escaped(text)))
        })
    }

    fn read_login(&mut self, global: &Global) -> Result<()> {
        let source = if global.user.is_some() { "--user" } else { "ETCD_USER" };
        let user = match &global.user {
            Some(user) => user.clone(),
            None => user_from_variable()?,
        };
        if user.is_empty() {
            return Ok(());
        }
        // The argument is not shown, because other tools accept a password after the colon.
        if user.contains(':') {
            let why = "takes the name alone, without a colon; the password is asked for, or in ETCD_PASSWORD";
            return Err(Failure::usage(format_args!("{source}: {why}")));
        }
        let given = variable("ETCD_PASSWORD")?;
        let password = match given.clone() {
            None => input::ask_password(&user).map_err(Failure::usage)?,
            given => given,
        };
        let password = password.ok_or_else(|| {
            let why = format!("there is no terminal to ask for the password of '{}'", escaped(&user));
            Failure::usage(format_args!("{source}: {why}: set ETCD_PASSWORD"))
        })?;
        self.config = self.config.clone().credentials(&user, &password);
        self.origins
            .set_login(format!("{source} and {}", if given.is_some() { "ETCD_PASSWORD" } else { "the prompt" }));
        self.origins.note_login_text(source, &user);
        self.origins.note_login_text("ETCD_PASSWORD", &given.unwrap_or_default());
        Ok(())
    }
}

fn variable(name: &str) -> Result<Option<String>> {
    let value = env::var_os(name).map(|value| value.into_string());
    value.transpose().map_err(|_| Failure::usage(format_args!("{name}: it is not UTF-8")))
}

fn user_from_variable() -> Result<String> {
    let user = variable("ETCD_USER")?.unwrap_or_default();
    match advice::decoration_of(&user) {
        Some(decoration) => Err(Failure::usage(format_args!("ETCD_USER: {decoration}; remove that"))),
        None => Ok(user),
    }
}

/// A failed endpoint is logged even if another one responded, because an operator needs to know. With a single endpoint,
/// the call's error says it all, except in a watch and the gateway, which go on after errors.
fn log_level(global: &Global, command: &str, has_several_endpoints: bool) -> LogLevel {
    // The screen of health names each failure itself.
    let has_health_screen = command == "health" && !global.json && io::stdout().is_terminal();
    match global.verbose {
        0 | 1 if command == "serve-v2" => LogLevel::Info,
        0 if has_several_endpoints && !has_health_screen => LogLevel::Warn,
        1 if has_several_endpoints || command == "watch" => LogLevel::Info,
        0 | 1 => LogLevel::Error,
        _ => LogLevel::Debug,
    }
}

pub fn print_log(is_json: bool, level: LogLevel, message: &str) {
    let kind = match level {
        LogLevel::Error => "error",
        LogLevel::Warn => "warning",
        _ => "note",
    };
    if is_json {
        json::tell(&BTreeMap::from([(kind, message)]));
    } else {
        tell!("etcdc: {kind}: {}", escaped(message));
    }
}
