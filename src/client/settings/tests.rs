use super::*;
use crate::common::secrets::Credentials;

fn with(settings: &[(&str, &str)]) -> Config {
    let mut config = Config::default();
    settings.iter().for_each(|(name, value)| set(&mut config, name, value.as_bytes()).expect(name));
    config
}

fn refusal(name: &str, value: &[u8]) -> String {
    set(&mut Config::default(), name, value).expect_err(name).message().to_owned()
}

#[test]
fn each_row_shows_its_example_and_names_itself_in_a_refusal() {
    for row in ROWS.iter().filter(|row| row.kind != Kind::Pem) {
        let text = describe(&with(&[("username", "ann"), ("cert_file", "c.pem"), (row.name, row.example)]));
        let line = text.lines().find_map(|line| line.strip_prefix(row.name)?.strip_prefix(" = ")).expect(row.name);
        let shown = if matches!(row.kind, Kind::Secret | Kind::Headers) { "***" } else { row.example };
        assert!(line.ends_with(shown), "{}: {line}", row.name);
        assert!(refusal(row.name, &[0xff; 70_000]).starts_with(&format!("{}: ", row.name)), "{}", row.name);
    }
}

#[test]
fn a_default_that_is_a_value_is_the_one_in_force() {
    let defaults = describe(&Config::default());
    for row in ROWS.iter().filter(|row| row.default != "none" && !row.default.contains(' ')) {
        assert_eq!(describe(&with(&[(row.name, row.default)])).replace("https", "http"), defaults, "{}", row.name);
    }
}

#[test]
fn typed_text_gives_the_same_as_clean_text() {
    let is_cleaned =
        |row: &&Row| matches!(row.kind, Kind::Flag | Kind::Duration | Kind::Integer | Kind::Choice | Kind::List);
    for row in ROWS.iter().filter(is_cleaned) {
        let (name, value) = (format!(" {}\t", row.name.to_uppercase().replace('_', "-")), row.example.to_uppercase());
        for typed in [format!(" {value}\r\n"), format!("\"{value}\","), format!("'{value}' # why")] {
            assert_eq!(describe(&with(&[(&name, &typed)])), describe(&with(&[(row.name, row.example)])), "{typed}");
        }
    }
}

#[test]
fn a_password_or_prefix_is_never_altered() {
    let config = with(&[("password", "\"p w\" #\r"), ("username", " 'ann'\r"), ("namespace", " 'a/',\r")]);
    assert!(config.credentials == Some(Credentials::new("ann", "\"p w\" #\r")));
    assert_eq!(config.namespace.prefix(), b" 'a/',\r");
    assert!(describe(&config).contains("namespace =  'a/',\\r\n"));
    assert!(refusal("ca_file", b"ca.pem\r").contains("carriage return"));
}

#[test]
fn a_refusal_has_the_range_or_the_nearest_name() {
    assert_eq!(
        refusal("max_mirror_age", b"1s"),
        "max_mirror_age: is '1s', but must be a duration with a unit, from 5s to 1h"
    );
    for (typed, nearest) in [("request_timeout_ms", "request_timeout"), ("user", "username"), ("endpiont", "endpoints")]
    {
        assert_eq!(refusal(typed, b""), format!("name: there is no setting '{typed}'; the nearest is '{nearest}'"));
    }
}

#[test]
fn neither_a_refusal_nor_the_description_has_a_secret() {
    for (name, value) in [
        ("password hush", ""),
        ("token", "hush hush"),
        ("endpoints", "http://ann:hush,hush hush@a:1"),
        ("proxy", "ftp://ann:hush@a:1"),
        ("headers", "hush"),
        ("headers", "x-key: hush\r\nhost: b"),
        ("headers.x-key", "hush\n"),
    ] {
        assert!(!refusal(name, value.as_bytes()).contains("hush"), "{name}: {}", refusal(name, value.as_bytes()));
    }
    let secrets = ["password", "key_password", "headers.x-key", "key_pem"].map(|name| (name, "hush"));
    let others = [("username", "ann"), ("endpoints", "http://ann:hush@a:1"), ("proxy", "http://ann:hush@p:1")];
    assert!(!describe(&with(&[&secrets[..], &others].concat())).contains("hush"));
}

#[test]
fn headers_are_added_whole_or_not_at_all() {
    let mut config = with(&[("headers", "X-A: 1, 2, x-b: c: d"), ("headers.x-c", "1, x-d: 2"), ("headers", "x-a:3,4")]);
    for refused in ["x-e: 1, Host: b", "grpc-timeout: 1S", ":path: /", "x e: 1"] {
        set(&mut config, "headers", refused.as_bytes()).expect_err(refused);
    }
    assert!(config.headers.iter().eq([("x-b", "c: d"), ("x-c", "1, x-d: 2"), ("x-a", "3,4")]));
    assert!(config.complete().is_err());
}

#[test]
fn half_a_pair_or_a_refused_half_makes_no_client() {
    assert!(with(&[("key_file", "key.pem")]).complete().expect_err("no certificate").message().contains("cert_file"));
    let mut config = Config::default();
    set(&mut config, "username", b"ann:hush").expect_err("a colon");
    set(&mut config, "password", b"hush").expect("a password");
    assert!(config.complete().is_err());
}

#[test]
fn endpoints_may_be_written_as_for_etcdctl() {
    let text = describe(&with(&[("endpoints", "unix:/run/a unixs:b https://[127.0.0.1]:2 :3")]));
    assert!(text.starts_with("endpoints = unix:///run/a,unixs://b,https://127.0.0.1:2,https://localhost:3\n"));
    assert!(
        describe(&with(&[("endpoints", "unix:///my sockets/a")])).starts_with("endpoints = unix:///my sockets/a\n")
    );
}
