//! From the global flags to a client.

use std::sync::PoisonError;
use std::time::Duration;

use etcd_client::{ApiCode, Client, Config, Error, ErrorKind, LogLevel, Protocol, Wording};

use super::Ctl;
use super::failure::{Code, Failure, Result};
use super::line::flags::{self, Given};
use super::line::values::split_list;
use crate::advice::{self, Origins};
use crate::connection::CLOSE_TIMEOUT;
use crate::input;
use crate::output::tell;
use crate::output::text::escaped;

/// It has no scheme, so the TLS flags apply to it.
const DEFAULT_ENDPOINT: &str = "127.0.0.1:2379";
const DIAL_TIMEOUT: Duration = Duration::from_secs(2);

/// The flags that the library reads itself, and whether each may be empty.
const LIBRARY_FLAGS: [(&str, bool); 11] = [
    ("endpoints", false),
    ("cacert", true),
    ("cert", true),
    ("key", true),
    ("discovery-srv", false),
    ("discovery-srv-name", true),
    ("insecure-discovery", false),
    ("insecure-transport", false),
    ("insecure-skip-tls-verify", false),
    ("dial-timeout", false),
    ("command-timeout", false),
];

pub struct Cluster {
    client: Client,
    /// Further clients begin with a copy, because a certificate in a pipe can be read only once.
    config: Config,
}

impl Ctl {
    /// The first call may ask for a password.
    pub fn client(&self) -> Result<&Client> {
        Ok(&self.cluster()?.client)
    }

    /// Another client, for one endpoint.
    pub fn client_of(&self, endpoint: &str) -> Result<Client> {
        let config = self.cluster()?.config.clone().set("endpoints", completed(endpoint, self.has_tls_flags()?));
        Client::new(config).map_err(Failure::with(Code::BAD_ARGUMENTS))
    }

    /// The endpoints as they were written, or with `of_all_members` those that the members advertise.
    pub fn endpoints(&self, of_all_members: bool) -> Result<Vec<String>> {
        let client = self.client()?;
        if of_all_members {
            Ok(client.members().list().wait()?.into_iter().flat_map(|member| member.client_urls).collect())
        } else if self.flags.get("discovery-srv").is_some() {
            Ok(client.endpoints()?)
        } else {
            self.written_endpoints()
        }
    }

    /// None without `--command-timeout`, whose default is too short for some commands.
    pub fn given_timeout(&self) -> Result<Option<Duration>> {
        Ok(self.client()?.request_timeout().filter(|_| self.flags.get("command-timeout").is_some()))
    }

    pub fn close(&self) {
        if let Some(cluster) = self.cluster.get() {
            // The command has finished, so an error changes nothing.
            cluster.client.close(CLOSE_TIMEOUT).ok();
        }
    }

    /// What all clients share. It has no endpoints.
    pub fn new_config(&self, origins: &mut Origins) -> Result<Config> {
        let mut config = Config::new()
            .log_wording(Wording::Etcdc)
            .protocol(Protocol::V3)
            .wait_for_ready(self.compat.follows_etcdctl());
        // An empty text and 0 mean the default of etcdctl, which is not the library's.
        let limit = self.flags.get("max-recv-bytes").filter(|given| !["", "0"].contains(&given.text.as_str()));
        config = config.set("max_response_bytes", limit.map_or(i32::MAX.to_string(), |given| given.text.clone()));
        if let Some(limit) = limit {
            config.check().map_err(|error| Failure::from(error).at(&limit.source))?;
        }
        if let Some(password) = self.flags.get("key-password") {
            origins.key_password = Some(password.source.clone());
            config = config.set("key_password", &password.text);
        }
        if self.flags.switch("debug")? == Some(true) {
            config = config.log(LogLevel::Debug, |_, message| tell!("{}", escaped(message)));
        }
        Ok(config)
    }

    fn cluster(&self) -> Result<&Cluster> {
        if let Some(cluster) = self.cluster.get() {
            return Ok(cluster);
        }
        let config = self.config(&mut self.origins.lock().unwrap_or_else(PoisonError::into_inner))?;
        let client = Client::new(config.clone()).map_err(Failure::with(Code::BAD_ARGUMENTS))?;
        Ok(self.cluster.get_or_init(|| Cluster { client, config }))
    }

    fn config(&self, origins: &mut Origins) -> Result<Config> {
        if self.flags.on_line("endpoints").or(self.flags.on_line("discovery-srv")).is_none() {
            advice::refuse_two_clusters().map_err(Failure::arguments)?;
        }
        let mut config = self.new_config(origins)?.endpoints([DEFAULT_ENDPOINT]).connect_timeout(DIAL_TIMEOUT);
        // An empty flag would only hide its variable. For an empty setting, the library also wants a scheme on each endpoint.
        for (flag, setting) in [("cacert", "ca_file"), ("cert", "cert_file"), ("key", "key_file")] {
            if self.flags.get(flag).is_some_and(|given| given.text.is_empty()) {
                config = config.set(setting, "");
            }
        }
        let words = self.library_flags()?;
        config = read_flags(config, &words);
        config.check().map_err(|error| self.refusal_of_flags(error, words))?;
        // As everywhere, a flag wins over a variable.
        let token = match self.flags.on_line("user") {
            Some(_) => self.flags.on_line("auth-jwt-token"),
            None => self.flags.get("auth-jwt-token"),
        };
        if let Some(token) = token.filter(|token| !token.text.is_empty()) {
            config = config.set("token", &token.text);
            config.check().map_err(|error| Failure::with(Code::BAD_ARGUMENTS)(error).at(&token.source))?;
            return Ok(config);
        }
        log_in(config, self.flags.get("user"), self.flags.get("password"), origins)
    }

    fn library_flags(&self) -> Result<Vec<String>> {
        // These hide the variables, because the login follows the rules of etcdctl.
        let mut words = vec!["--user=".to_owned(), "--auth-jwt-token=".to_owned()];
        for (name, may_be_empty) in LIBRARY_FLAGS {
            let Some(given) = self.flags.on_line(name) else { continue };
            // The library would use its default, and --endpoints=$UNSET must not reach another cluster.
            if given.text.is_empty() && !may_be_empty {
                let code = if name == "endpoints" { Code::BAD_ARGUMENTS } else { Code::ERROR };
                return Err(Failure::new(code, format_args!("--{name} needs a value")));
            }
            words.push(format!("--{name}={}", given.text));
        }
        let written = self.written_endpoints()?;
        // Its password would be printed with the endpoint.
        let has_user = written.iter().any(|endpoint| endpoint.contains('@') && !endpoint.starts_with("unix"));
        if has_user && self.flags.get("discovery-srv").is_none() {
            let source = self.flags.get("endpoints").map_or("ETCD_ENDPOINTS", |given| &given.source);
            return Err(Failure::arguments(format_args!("{source}: an endpoint contains a user: use --user")));
        }
        // The flag is added only if it changes the list, so that an error otherwise names the variable.
        let has_tls = self.has_tls_flags()?;
        let urls: Vec<String> = written.iter().map(|endpoint| completed(endpoint, has_tls)).collect();
        if urls != written {
            words.push(format!("--endpoints={}", urls.join(",")));
        }
        Ok(words)
    }

    /// etcdctl has one code for bad files and endpoints, and another for the other flags and for a failed lookup.
    fn refusal_of_flags(&self, error: Error, mut words: Vec<String>) -> Failure {
        if error.kind() == ErrorKind::InvalidArgument {
            words.extend(["--cacert=", "--cert=", "--key="].map(String::from));
            words.push(format!("--endpoints={DEFAULT_ENDPOINT}"));
            // A lookup that finds no endpoint with TLS counts as bad endpoints.
            if self.flags.get("discovery-srv").is_some()
                && matches!(self.flags.switch("insecure-discovery"), Ok(Some(false)))
            {
                words.push("--insecure-discovery=true".to_owned());
            }
            if let Err(other) = read_flags(Config::new(), &words).check() {
                return Failure::from(other);
            }
        }
        let is_argument = matches!(error.kind(), ErrorKind::InvalidArgument | ErrorKind::Tls);
        Failure::with(if is_argument { Code::BAD_ARGUMENTS } else { Code::ERROR })(error)
    }

    /// Commands print endpoints in the spelling and order of the user, which a client does not keep.
    fn written_endpoints(&self) -> Result<Vec<String>> {
        Ok(match self.flags.get("endpoints") {
            Some(given) => split_list(&given.text),
            None => split_list(flags::plain_variable("ETCD_ENDPOINTS")?.as_deref().unwrap_or(DEFAULT_ENDPOINT)),
        })
    }

    fn has_tls_flags(&self) -> Result<bool> {
        Ok(self.flags.get("cacert").or(self.flags.get("cert")).is_some()
            || self.flags.switch("insecure-transport")? == Some(false)
            || self.flags.switch("insecure-skip-tls-verify")? == Some(true))
    }
}

fn read_flags(config: Config, words: &[String]) -> Config {
    config.read_env(&words.iter().map(String::as_str).collect::<Vec<_>>())
}

/// The library refuses a host without a scheme or a port, for which etcdctl takes the port of the scheme.
pub fn completed(endpoint: &str, has_tls: bool) -> String {
    let has_port = endpoint.rsplit(']').next().is_some_and(|after_host| after_host.contains(':'));
    if has_port || endpoint.contains("://") || endpoint.is_empty() {
        return endpoint.to_owned();
    }
    format!("{}://{endpoint}", if has_tls { "https" } else { "http" })
}

/// Adds the login, and asks for a missing password, which the library would not.
pub fn log_in(config: Config, user: Option<&Given>, password: Option<&Given>, origins: &mut Origins) -> Result<Config> {
    let Some(user) = user.filter(|user| !user.text.is_empty()) else { return Ok(config) };
    let is_destination = origins.destination_options.is_some();
    let joined = user.text.split_once(':').filter(|_| password.is_none_or(|password| password.text.is_empty()));
    let config = if let Some((name, password)) = joined {
        origins.set_login(user.source.clone());
        config.credentials(name, password)
    } else if let Some(password) = password {
        origins.set_login(format!("{} and {}", user.source, password.source));
        origins.note_login_text(&password.source, &password.text);
        config.credentials(&user.text, &password.text)
    } else {
        // With the same prompt for both clusters, the source's password would be typed for the destination.
        let owner = format!("{}{}", user.text, if is_destination { " at the destination" } else { "" });
        let Some(typed) = read_password(&owner)? else {
            let advice = if is_destination { "give --dest-password" } else { "set ETCDCTL_PASSWORD" };
            let problem = format!("stdin has no password, and there is no terminal to ask for it: {advice}");
            return Err(Failure::new(Code::ERROR, problem));
        };
        origins.set_login(format!("{} and the prompt or stdin", user.source));
        config.credentials(&user.text, &typed)
    };
    origins.note_login_text(&user.source, &user.text);
    config.check().map_err(|error| Failure::with(Code::BAD_ARGUMENTS)(error).at(&user.source))?;
    Ok(config)
}

/// Asks at the terminal, or without one reads a line of stdin. None if that has ended.
pub fn read_password(owner: &str) -> Result<Option<String>> {
    match input::ask_password(owner).map_err(Failure::arguments)? {
        Some(password) => Ok(Some(password)),
        None => input::password_from_stdin().map_err(Failure::arguments),
    }
}

/// Makes a read that needs the quorum, but no permission.
pub fn reach_quorum(client: &Client) -> etcd_client::Result<()> {
    match client.kv().get("health").wait() {
        // etcd reaches its quorum before it denies a read.
        Err(error) if error.api_code() != Some(ApiCode::PERMISSION_DENIED) => Err(error),
        _ => Ok(()),
    }
}
