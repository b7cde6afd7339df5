use super::*;
use crate::client::Client;
use crate::common::language::Language;
use crate::common::log::{Level, Log};
use crate::common::mutex::Mutex;
use crate::common::secrets::Credentials;
use crate::common::status::Status;

fn read_from(variables: &[(&str, &str)], flags: &[&str]) -> Result<Config> {
    apply(Config::default(), variables, flags, false)
}

fn filled(set: &[(&str, &str)], variables: &[(&str, &str)]) -> Config {
    let mut config = Config::default();
    set.iter().for_each(|(name, value)| settings::set(&mut config, name, value.as_bytes()).unwrap());
    apply(config, variables, &[], true).unwrap()
}

fn apply(mut config: Config, variables: &[(&str, &str)], flags: &[&str], keeps_settings: bool) -> Result<Config> {
    let lookup = |wanted: &str| {
        variables
            .iter()
            .find(|(name, _)| *name == wanted)
            .map(|(_, value)| (*value).to_owned())
            .ok_or(VarError::NotPresent)
    };
    Source { flags, lookup: &lookup, keeps_settings }.apply(&mut config)?;
    config.complete().map(|()| config)
}

fn urls(variables: &[(&str, &str)], flags: &[&str]) -> String {
    read_from(variables, flags).unwrap().endpoints.iter().map(|url| url.url()).collect::<Vec<_>>().join(" ")
}

#[test]
fn what_an_env_file_leaves_around_a_value_is_refused_with_its_name() {
    for (name, value) in [
        ("ETCDCTL_ENDPOINTS", "a:1"),
        ("ETCD_ENDPOINTS", "unix:///a"),
        ("ETCDCTL_CACERT", "ca.pem"),
        ("ETCDCTL_USER", "ann"),
        ("ETCDCTL_AUTH_JWT_TOKEN", "a.b"),
        ("ETCDCTL_DIAL_TIMEOUT", "3s"),
        ("ETCDCTL_INSECURE_TRANSPORT", "false"),
        ("ETCDCTL_DISCOVERY_SRV", "etcd.invalid"),
    ] {
        for typed in [format!("\"{value}\""), format!("{value}\r"), format!("{value} # why"), "''".to_owned()] {
            let error = read_from(&[(name, &typed)], &[]).err().expect(&typed);
            assert!(error.message().starts_with(name) && error.message().ends_with("give the value alone"), "{error}");
        }
    }
}

#[test]
fn a_flag_beats_the_variable_of_etcdctl_and_that_beats_the_other_unless_it_is_empty() {
    let both = [("ETCDCTL_ENDPOINTS", "a:1"), ("ETCD_ENDPOINTS", ":2")];
    assert_eq!([urls(&both, &["--endpoints=c:3"]), urls(&both, &[])], ["http://c:3", "http://a:1"]);
    assert_eq!(urls(&[("ETCDCTL_ENDPOINTS", ""), both[1]], &[]), "http://localhost:2");
    assert_eq!(urls(&[], &[]), "http://127.0.0.1:2379");
}

#[test]
fn only_a_wish_for_tls_makes_a_bare_address_encrypted() {
    let with = |name, value| urls(&[("ETCD_ENDPOINTS", "a:1"), (name, value)], &[]);
    assert_eq!(with("ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "false"), "http://a:1");
    assert_eq!(with("ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "True"), "https://a:1");
    assert_eq!(with("ETCDCTL_INSECURE_TRANSPORT", "false"), "https://a:1");
    assert_eq!(urls(&[("ETCDCTL_INSECURE_TRANSPORT", "0")], &[]), "https://127.0.0.1:2379");
}

#[test]
fn a_password_is_what_was_typed() {
    for (user, password, expected) in
        [("ann", " p #w ", " p #w "), ("ann", "\"p w\"\r", "\"p w\"\r"), ("ann:p:w #,", "", "p:w #,")]
    {
        let config = read_from(&[("ETCDCTL_USER", user), ("ETCDCTL_PASSWORD", password)], &[]).unwrap();
        assert!(config.credentials == Some(Credentials::new("ann", expected)), "{user:?} {password:?}");
    }
}

#[test]
fn a_password_needs_a_name_from_somewhere() {
    let password = [("ETCDCTL_PASSWORD", "hush")];
    assert!(read_from(&password, &[]).is_err_and(|error| error.message().contains("ETCDCTL_USER")));
    assert!(read_from(&password, &["--user="]).is_ok());
    assert!(filled(&[("username", "")], &password).credentials.is_none());
    assert!(filled(&[("token", "a.b")], &password).credentials == Some(Credentials::from_token("a.b")));
}

#[test]
fn an_empty_ca_is_refused_unless_it_is_a_variable() {
    let https = "--endpoints=https://a:1";
    assert!(read_from(&[("ETCDCTL_CACERT", "")], &[https]).is_ok());
    let error = read_from(&[], &[https, "--cacert="]).err().unwrap();
    assert!(error.message().starts_with("--cacert: is empty"), "{error}");
}

#[test]
fn a_client_with_a_certificate_discovers_plain_text_only_if_it_says_so() {
    let mut with_ca = TlsSettings::default();
    with_ca.add_ca_file("ca.pem").unwrap();
    let mut with_identity = TlsSettings::default();
    with_identity.set_client_cert_files(Some("client.pem"), None).unwrap();
    for (tls, by_default) in [(TlsSettings::default(), true), (with_ca, false), (with_identity, false)] {
        let allowed = [None, Some(true), Some(false)].map(|is_insecure| may_discover_plain_text(is_insecure, &tls));
        assert_eq!(allowed, [by_default, true, false]);
    }
}

#[test]
fn durations_are_those_of_go() {
    let config = read_from(&[("ETCDCTL_DIAL_TIMEOUT", "1m1.5s"), ("ETCDCTL_COMMAND_TIMEOUT", "0")], &[]).unwrap();
    assert_eq!((config.connect_timeout, config.request_timeout), (Some(Duration::from_millis(61_500)), None));
}

#[test]
fn a_bad_value_names_its_variable_and_shows_no_password() {
    for (name, value) in [
        ("ETCDCTL_ENDPOINTS", "ftp://ann:hush-hush@a:1"),
        ("ETCD_ENDPOINTS", ","),
        ("ETCD_ENDPOINTS", "http://a:1/v2/keys"),
        ("ETCDCTL_DIAL_TIMEOUT", "5"),
        ("ETCDCTL_COMMAND_TIMEOUT", "-1s"),
        ("ETCDCTL_INSECURE_TRANSPORT", "perhaps"),
        ("ETCDCTL_CACERT", "/no/such/file"),
        ("ETCDCTL_CACERT", "none"),
        ("ETCDCTL_CERT", "/no/such/file"),
        ("ETCDCTL_KEY", "key.pem"),
        ("ETCDCTL_USER", "hush-hush"),
        ("ETCDCTL_USER", ":hush-hush"),
        ("ETCDCTL_USER", "\"ann:hush-hush\""),
    ] {
        let error = read_from(&[(name, value)], &[]).err().expect(value);
        assert!(error.message().starts_with(&format!("{name}: ")) && !error.message().contains("hush"), "{error}");
    }
    let error = read_from(&[], &["--pasword=hush"]).err().unwrap();
    assert_eq!(error.message(), "flags: '--pasword' is unknown, or lacks its =VALUE");
}

#[test]
fn a_token_displaces_no_login() {
    let token = ("ETCDCTL_AUTH_JWT_TOKEN", "a.b");
    let ann = Some(Credentials::new("ann", "p"));
    let alone = read_from(&[token], &[]).unwrap().credentials.unwrap();
    assert_eq!((alone.token(), alone.authorization()), (Some("a.b"), ""));
    let mut with_certificate = Config::default();
    with_certificate.tls.set_client_cert_files(Some("client.pem"), None).unwrap();
    let with_certificate = apply(with_certificate, &[token], &[], false).unwrap();
    assert!(with_certificate.credentials == Some(alone), "the client must not act as its certificate's user");
    assert!(read_from(&[token, ("ETCDCTL_USER", "ann:p")], &[]).unwrap().credentials == ann);
    assert!(filled(&[("username", "ann"), ("password", "p")], &[token]).credentials == ann);
    assert!(read_from(&[token, ("ETCD_ENDPOINTS", "http://ann:p@a:1")], &[]).unwrap().credentials.is_none());
}

#[test]
fn filling_reads_no_variable_of_a_setting_that_was_set_and_completes_a_login() {
    let set = [("endpoints", "http://a:1"), ("request_timeout", "5s"), ("insecure_skip_verify", "false")];
    let bad =
        ["ETCDCTL_ENDPOINTS", "ETCDCTL_COMMAND_TIMEOUT", "ETCDCTL_INSECURE_SKIP_TLS_VERIFY"].map(|name| (name, "?"));
    let config = filled(&set, &[&bad[..], &[("ETCDCTL_DIAL_TIMEOUT", "2s")]].concat());
    assert_eq!(
        [config.request_timeout, config.connect_timeout],
        [5, 2].map(|seconds| Some(Duration::from_secs(seconds)))
    );
    let variables = [("ETCDCTL_USER", "bob"), ("ETCDCTL_PASSWORD", "b")];
    assert!(filled(&[("username", "ann")], &variables).credentials == Some(Credentials::new("ann", "b")));
    assert!(filled(&[("password", "a")], &variables).credentials == Some(Credentials::new("bob", "a")));
}

#[test]
fn an_empty_setting_does_not_let_a_variable_turn_verification_off() {
    let set = [("endpoints", "https://a:1"), ("insecure_skip_verify", "")];
    let config = filled(&set, &[("ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "true")]);
    assert_eq!(config.tls.shown("insecure_skip_verify"), "false");
}

#[test]
fn an_empty_user_name_hides_the_login_of_the_variables() {
    assert!(filled(&[("username", "")], &LOGIN).credentials.is_none());
}

#[test]
fn a_key_file_goes_with_the_certificate_of_the_variable() {
    let file = |name| format!("{}/tests/lib/support/openssl/{name}", env!("CARGO_MANIFEST_DIR"));
    let certificate = file("client-p256-pkcs8.pem");
    let key = file("../openssl/client-p256-pkcs8.pem");
    let config = filled(&[("key_file", &key)], &[("ETCDCTL_CERT", &certificate), ("ETCDCTL_KEY", "/no/such/file")]);
    assert_eq!((config.given.cert_file, config.given.key_file), (Some(certificate), Some(key)));
}

#[test]
fn a_program_that_declines_a_certificate_gets_none_from_the_variables() {
    let mut config = Config::default();
    config.given.declines_certificate = true;
    let variables = [("ETCDCTL_CERT", "/no/such/client.pem"), ("ETCDCTL_KEY", "/no/such/key.pem")];
    assert!(!apply(config, &variables, &[], true).unwrap().tls.has_identity());
}

#[test]
fn a_word_for_false_is_no_token() {
    assert!(read_from(&[("ETCDCTL_AUTH_JWT_TOKEN", "false")], &[]).unwrap().credentials.is_none());
}

#[test]
fn an_empty_certificate_and_a_token_that_is_turned_off_hide_their_variables() {
    for (name, variable, is_read) in [
        ("ca_file", "ETCDCTL_CACERT", true),
        ("cert_file", "ETCDCTL_CERT", false),
        ("cert_file", "ETCDCTL_KEY", false),
        ("key_file", "ETCDCTL_KEY", false),
    ] {
        let mut config = Config::default();
        settings::set(&mut config, name, b"").unwrap();
        config.tls.set_system_roots(true);
        let filled = apply(config, &[(variable, "/no/such/file")], &["--endpoints=https://a:1"], true);
        assert_eq!(filled.is_err(), is_read, "{name} and {variable}");
    }
    let has_token = |value| filled(&[("token", value)], &[("ETCDCTL_AUTH_JWT_TOKEN", "a.b")]).credentials.is_some();
    assert_eq!(["false", ""].map(has_token), [false, true]);
}

const LOGIN: [(&str, &str); 2] = [("ETCDCTL_USER", "ann"), ("ETCDCTL_PASSWORD", "PASSWORD")];

/// What the user of `language` reads in place of `marked`, both in an error and in its list.
fn advice(client: &Client, marked: &str, language: Language) -> String {
    let attempt = Error::new(Status::Auth, marked);
    let error = client.redact(attempt.clone().with_list(vec![attempt]));
    assert_eq!(error.list()[0].message(), error.message());
    language.translate(error.message()).into_owned()
}

#[test]
fn advice_names_the_source_of_the_login_in_every_language() {
    for (config, source) in [
        (read_from(&LOGIN, &[]).unwrap(), "ETCDCTL_USER and ETCDCTL_PASSWORD"),
        (read_from(&LOGIN, &["--user=bob"]).unwrap(), "--user and ETCDCTL_PASSWORD"),
        (read_from(&[("ETCDCTL_USER", "ann:secret")], &[]).unwrap(), "ETCDCTL_USER"),
        (read_from(&[("ETCD_ENDPOINTS", "http://ann:secret@127.0.0.1:1")], &[]).unwrap(), "ETCD_ENDPOINTS"),
        (filled(&[("username", "bob")], &LOGIN), "the setting username and ETCDCTL_PASSWORD"),
        (filled(&[("password", "secret")], &LOGIN), "ETCDCTL_USER and the setting password"),
    ] {
        let client = Client::new(config).unwrap();
        assert_eq!(Language::ALL.map(|language| advice(&client, origins::LOGIN, language)), [source; 7]);
    }
}

#[test]
fn advice_names_a_setting_in_c_and_the_option_of_a_package() {
    let client = Client::new(filled(&[("username", "bob"), ("password", "secret")], &LOGIN)).unwrap();
    assert_eq!(advice(&client, origins::LOGIN, Language::C), "the settings username and password");
    assert_eq!(advice(&client, origins::LOGIN, Language::Go), "Config.Username and Password");
}

#[test]
fn advice_forgets_the_variables_of_a_login_that_was_replaced() {
    let mut config = read_from(&LOGIN, &[]).unwrap();
    let running = Client::new(config.clone()).unwrap();
    running.set_credentials("bob", "secret").unwrap();
    config.apply(Setting::Credentials, |config| config.set_credentials("bob", "secret")).unwrap();
    for client in [running, Client::new(config).unwrap()] {
        assert_eq!(advice(&client, origins::LOGIN, Language::C), "etcd_config_set_credentials");
    }
}

#[test]
fn the_log_names_the_variable_that_has_turned_verification_off() {
    let mut config = read_from(&[("ETCDCTL_INSECURE_SKIP_TLS_VERIFY", "true")], &[]).unwrap();
    let lines = std::sync::Arc::new(Mutex::new(String::new()));
    let sink = lines.clone();
    config.log = Log::new(Level::Warn, std::sync::Arc::new(move |_, line| sink.lock().push_str(line)));
    Client::new(config).unwrap();
    assert!(lines.lock().contains("not verified (ETCDCTL_INSECURE_SKIP_TLS_VERIFY)"), "{}", *lines.lock());
}

#[test]
fn advice_about_a_missing_ca_names_the_variable_until_the_program_gives_one() {
    let mut config = read_from(&[], &[]).unwrap();
    assert_eq!(config.origins.reword(origins::CA).as_deref(), Some("ETCDCTL_CACERT"));
    settings::set(&mut config, "ca_file", b"ca.pem").unwrap();
    assert_ne!(config.origins.reword(origins::CA).as_deref(), Some("ETCDCTL_CACERT"));
}
