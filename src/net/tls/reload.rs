//! The configuration that all connections of a client share, with its cache of resumable sessions. It is rebuilt when a
//! certificate or key file changes.
//!
//! Any access to a file can hang, as on a network mount, and cannot be cancelled. So a short-lived thread looks at the
//! files and loads the system's authorities, while the call waits in a way that its deadline can end.

use std::sync::Arc;
use std::time::{Duration, Instant};

use rustls::ClientConfig;
use rustls::pki_types::CertificateDer;
use tokio::sync::oneshot;

use super::files::{Reading, Stamp};
use super::material::Material;
use super::settings::TlsSettings;
use super::verify;
use crate::common::log::{Level, Log};
use crate::common::mutex::Mutex;
use crate::ffi::panics;
use crate::rt::{clock, thread};

/// The minimum time between two checks of the files.
const CHECK_INTERVAL: Duration = Duration::from_secs(1);
/// For so long after the start of a check, connections wait for it. Then they go on with the old certificates.
const PATIENCE: Duration = Duration::from_millis(500);
/// A check that takes so long is worth a warning.
const STUCK_AFTER: Duration = Duration::from_secs(10);

type Outcome = Result<Arc<ClientConfig>, String>;

pub(super) struct Configs {
    shared: Arc<Shared>,
    /// The thread does not get it, because it may outlive the client, and with that the application's callback.
    log: Log,
    has_regular_files: bool,
}

struct Shared {
    settings: TlsSettings,
    /// No file is touched under this lock.
    state: Mutex<State>,
    /// Only the one running check takes this lock.
    loaded: Mutex<Loaded>,
}

struct State {
    config: Option<Arc<ClientConfig>>,
    /// When the last check began.
    checked_at: Instant,
    running: Option<Check>,
    /// What the next connection writes to the log.
    reports: Vec<(Level, String)>,
}

#[derive(Default)]
struct Check {
    waiters: Vec<oneshot::Sender<Outcome>>,
    is_reported: bool,
}

struct Loaded {
    material: Material,
    /// Empty if the material is inherited, so that every check tries the files.
    stamps: Vec<Option<Stamp>>,
    /// The stamps of changed files that failed to load, so that the warning is logged once and not every second.
    rejected_stamps: Option<Vec<Option<Stamp>>>,
    system_roots: Vec<CertificateDer<'static>>,
}

impl Configs {
    pub(super) fn new(settings: TlsSettings, log: Log) -> Result<Configs, String> {
        let loaded = Loaded::new(&settings, &log)?;
        let material = &loaded.material;
        material.warnings.iter().for_each(|warning| log.write(Level::Warn, warning));
        let config = if settings.wants_system_roots() { None } else { material.config(&settings, &[]) };
        let has_regular_files = settings.paths().any(|path| !settings.files.is_kept(path));
        let state = Mutex::new(State { config, checked_at: clock::now(), running: None, reports: Vec::new() });
        let loaded = Mutex::new(loaded);
        Ok(Configs { shared: Arc::new(Shared { settings, state, loaded }), log, has_regular_files })
    }

    pub(super) fn settings(&self) -> &TlsSettings {
        &self.shared.settings
    }

    /// The configuration for a new connection.
    pub(super) async fn current(&self) -> Outcome {
        let outcome = self.after_check().await;
        // The application's log callback can take any time, so it runs without the lock.
        let reports = std::mem::take(&mut self.shared.state.lock().reports);
        reports.iter().for_each(|(level, message)| self.log.write(*level, message));
        outcome
    }

    async fn after_check(&self) -> Outcome {
        let (sender, receiver) = oneshot::channel();
        let (old, starts, patience) = {
            let state = &mut *self.shared.state.lock();
            let (age, starts) = (clock::since(state.checked_at), state.running.is_none());
            match (&state.config, &mut state.running) {
                (Some(config), None) if !self.has_regular_files || age < CHECK_INTERVAL => return Ok(config.clone()),
                (Some(config), Some(check)) if age >= PATIENCE => {
                    if age >= STUCK_AFTER && !std::mem::replace(&mut check.is_reported, true) {
                        let why = "the files of the TLS certificates do not answer, so the old ones stay in use; look at \
                                   their file system";
                        state.reports.push((Level::Warn, why.to_owned()));
                    }
                    return Ok(config.clone());
                }
                (_, None) => state.checked_at = clock::now(),
                (_, Some(_)) => {}
            }
            let waiters = &mut state.running.get_or_insert_default().waiters;
            waiters.retain(|waiter| !waiter.is_closed());
            waiters.push(sender);
            (state.config.clone(), starts, PATIENCE.saturating_sub(clock::since(state.checked_at)))
        };
        if starts {
            let shared = self.shared.clone();
            // A process that can start no thread must still be able to connect, and to renew its certificates.
            if thread::spawn("etcd-tls-files", move || shared.check()).is_err() {
                self.shared.check();
            }
        }
        match old {
            Some(old) => Ok(clock::timeout(patience, receiver).await.ok().and_then(|it| it.ok()?.ok()).unwrap_or(old)),
            None => receiver.await.unwrap_or_else(|_| Err("the loading of the certificates was abandoned".into())),
        }
    }
}

impl Shared {
    fn check(&self) {
        let (old, mut reports) = (self.state.lock().config.clone(), Vec::new());
        let renew = || {
            let mut loaded = self.loaded.lock();
            let has_changed = loaded.reload_if_changed(&self.settings, &mut reports);
            old.filter(|_| !has_changed).map_or_else(|| loaded.config(&self.settings), Ok)
        };
        // The waiters must get a result even after a panic.
        let outcome = panics::catch(renew).unwrap_or_else(|panic| Err(panic.message().to_owned()));
        let mut state = self.state.lock();
        state.config = outcome.clone().ok();
        state.reports.append(&mut reports);
        let waiters = state.running.take().unwrap_or_default().waiters;
        drop(state);
        for waiter in waiters {
            let _ = waiter.send(outcome.clone());
        }
    }
}

impl Loaded {
    /// The workers of a pre-fork server often run as a user who may not read the key. They keep what their parent had.
    fn new(settings: &TlsSettings, log: &Log) -> Result<Loaded, String> {
        let stamps = stamps(settings);
        let why = match Material::load(settings, Reading::First) {
            Ok(material) => return Ok(Loaded { material, stamps, rejected_stamps: None, system_roots: Vec::new() }),
            Err(why) => why,
        };
        let Some(material) = Material::inherit(settings) else { return Err(why) };
        let message =
            format!("the TLS certificates of the parent process stay in use until the files are usable: {why}");
        log.write(Level::Warn, &message);
        Ok(Loaded { material, stamps: Vec::new(), rejected_stamps: Some(stamps), system_roots: Vec::new() })
    }

    /// Keeps the old certificates if a changed file cannot be loaded: it may be only partly written.
    fn reload_if_changed(&mut self, settings: &TlsSettings, reports: &mut Vec<(Level, String)>) -> bool {
        // The files are stamped before they are read, so that the next check detects a change in between.
        let stamps = stamps(settings);
        if stamps == self.stamps {
            return false;
        }
        match Material::load(settings, Reading::Again) {
            Ok(material) => {
                let message = "the TLS certificates were read again because their files have changed";
                reports.push((Level::Info, message.to_owned()));
                reports.extend(material.warnings.iter().map(|warning| (Level::Warn, warning.clone())));
                (self.material, self.stamps, self.rejected_stamps) = (material, stamps, None);
                return true;
            }
            Err(why) if self.rejected_stamps.as_ref() != Some(&stamps) => {
                self.rejected_stamps = Some(stamps);
                let message = format!("the TLS certificates have changed, but the old ones stay in use: {why}");
                reports.push((Level::Warn, message));
            }
            Err(_) => {}
        }
        false
    }

    fn config(&mut self, settings: &TlsSettings) -> Outcome {
        // A sync or a redirect can lead a client from http to https.
        settings.refuse_empty_ca().map_err(|error| error.message().to_owned())?;
        if !settings.wants_system_roots() {
            let why = "no authority is trusted: the system's are switched off, and no CA was given";
            return self.material.config(settings, &[]).ok_or_else(|| why.to_owned());
        }
        // They are read again at a reload, unless SSL_CERT_FILE is a pipe, which gives them only once.
        let is_pipe = |path| std::fs::metadata(path).is_ok_and(|metadata| !metadata.is_file());
        let mut errors = Vec::new();
        if self.system_roots.is_empty() || !std::env::var_os("SSL_CERT_FILE").is_some_and(is_pipe) {
            let system = verify::load_system_roots();
            (self.system_roots, errors) = (system.certs, system.errors);
        }
        self.material.config(settings, &self.system_roots).ok_or_else(|| {
            let why = errors.first().map(|error| format!(" ({error})")).unwrap_or_default();
            format!("this system has no certificate authorities{why}; give the CA with «etcd_config_add_ca_file»")
        })
    }
}

fn stamps(settings: &TlsSettings) -> Vec<Option<Stamp>> {
    settings.paths().map(|path| settings.files.stamp(path)).collect()
}

#[cfg(test)]
mod tests {
    use std::path::PathBuf;
    use std::sync::OnceLock;

    use super::*;

    const CLIENT: &str = include_str!("../../../tests/lib/support/openssl/client-p256-pkcs8.pem");

    /// A key in a file of its own, which is removed at the end.
    struct KeyFile(PathBuf);

    impl KeyFile {
        fn new(name: &str, key: &str) -> KeyFile {
            let file = KeyFile(std::env::temp_dir().join(format!("etcd-client-{}-{name}.pem", std::process::id())));
            file.write(key);
            file
        }

        fn write(&self, key: &str) {
            let certificate = &CLIENT[CLIENT.find("-----BEGIN CERT").unwrap()..CLIENT.find("-----END CERT").unwrap()];
            std::fs::write(&self.0, format!("{certificate}-----END CERTIFICATE-----\n{key}")).expect("written");
        }

        fn configs(&self, log: Log) -> Configs {
            let mut settings = TlsSettings::default();
            settings.set_insecure_skip_verify(true);
            settings.set_client_cert_files(self.0.to_str(), None).expect("a path");
            settings.set_key_password(Some(b"open sesame"));
            Configs::new(settings, log).expect("loaded")
        }
    }

    impl Drop for KeyFile {
        fn drop(&mut self) {
            let _ = std::fs::remove_file(&self.0);
        }
    }

    fn run<T>(future: impl Future<Output = T>) -> T {
        tokio::runtime::Builder::new_current_thread().enable_all().build().expect("a runtime").block_on(future)
    }

    const KEY: &str = include_str!("../../../tests/lib/support/openssl/key-default.pem");

    #[test]
    fn an_encrypted_key_is_reloaded_and_that_is_logged_without_the_lock() {
        static CONFIGS: OnceLock<Configs> = OnceLock::new();
        static LOGGED: OnceLock<(Level, bool)> = OnceLock::new();
        let sink = |level, _: &str| _ = LOGGED.set((level, CONFIGS.wait().shared.state.try_lock().is_some()));
        let file = KeyFile::new("reloaded", KEY);
        let configs = CONFIGS.get_or_init(|| file.configs(Log::new(Level::Info, Arc::new(sink))));
        let old = run(configs.current()).expect("loaded");
        file.write(include_str!("../../../tests/lib/support/openssl/key-des3.pem"));
        while LOGGED.get().is_none() {
            run(configs.current()).expect("loaded");
            std::thread::sleep(Duration::from_millis(20));
        }
        assert_eq!(LOGGED.get(), Some(&(Level::Info, true)));
        assert!(!Arc::ptr_eq(&old, &run(configs.current()).expect("loaded")));
    }

    #[test]
    fn a_check_that_hangs_holds_no_connection_and_is_reported_once() {
        let lines = Arc::new(Mutex::new(Vec::new()));
        let written = lines.clone();
        let file = KeyFile::new("stuck", KEY);
        let configs =
            file.configs(Log::new(Level::Warn, Arc::new(move |_, line: &str| written.lock().push(line.to_owned()))));
        // The check waits for this lock as it would for a file system.
        let _stuck = configs.shared.loaded.lock();
        for _ in 0..3 {
            configs.shared.state.lock().checked_at -= STUCK_AFTER;
            run(configs.current()).expect("the old one");
        }
        assert!(matches!(&lines.lock()[..], [line] if line.contains("do not answer")), "{:?}", lines.lock());

        configs.shared.state.lock().config = None;
        assert!(run(async { clock::timeout(Duration::from_millis(10), configs.current()).await }).is_err());
    }
}
