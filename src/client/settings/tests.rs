use super::table::Kind;
use super::*;
use crate::client::Client;
use crate::common::language::Language;
use crate::common::secrets::Credentials;

fn with(settings: &[(&str, &str)]) -> Config {
    let mut config = Config::default();
    settings.iter().for_each(|(name, value)| set(&mut config, name, value.as_bytes()).expect(name));
    config
}

fn refusal(name: &str, value: &[u8]) -> String {
    shown(&set(&mut Config::default(), name, value).expect_err(name))
}

fn shown(error: &Error) -> String {
    Language::C.translate(error.message()).into_owned()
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
fn letter_case_and_hyphens_do_not_matter() {
    for row in ROWS.iter().filter(|row| matches!(row.kind, Kind::Flag | Kind::Duration | Kind::Choice | Kind::List)) {
        let name = row.name.to_uppercase().replace('_', "-");
        let in_capitals = with(&[(&name, &row.example.to_uppercase())]);
        assert_eq!(describe(&in_capitals), describe(&with(&[(row.name, row.example)])), "{name}");
    }
}

#[test]
fn what_a_file_leaves_around_a_value_is_refused_with_its_name() {
    let words = ROWS.iter().filter(|row| !row.is_verbatim() && !matches!(row.kind, Kind::Pem | Kind::Headers));
    for (name, value) in words.map(|row| (row.name, row.example)).chain([("receipts", "off"), ("token", "none")]) {
        let padded = [format!(" {value}"), format!("{value}\r"), format!("\u{feff}{value}"), " ".to_owned()];
        let marked = [format!("'{value}'"), format!("\"{value}\","), format!("{value},"), format!("{value} # why")];
        for typed in padded.iter().chain(&marked) {
            assert!(refusal(name, typed.as_bytes()).starts_with(&format!("{name}: ")), "{name} = {typed:?}");
        }
    }
    for headers in ["x-a: 1,", "'x-a: 1'", " off", "x-a: 1\r\n"] {
        assert!(refusal("headers", headers.as_bytes()).starts_with("headers: "), "{headers:?}");
    }
    assert!(refusal("namespace.encoded", b"a\r").starts_with("namespace: "));
    assert!(refusal("protocol ", b"v3").contains("the nearest is 'protocol'"));
}

#[test]
fn a_name_a_password_or_a_prefix_is_never_altered() {
    let config = with(&[("password", "\"p w\" #\r"), ("username", " 'ann'"), ("namespace", " 'a/',\r")]);
    assert!(config.given.credentials() == Some(Credentials::new(" 'ann'", "\"p w\" #\r")));
    assert_eq!(config.namespace.prefix(), b" 'a/',\r");
    assert!(describe(&config).contains("namespace.encoded = %20%27a/%27,%0D\n"));
    assert!(refusal("ca_file", b"ca.pem\r").contains("carriage return"));
}

#[test]
fn the_order_of_a_login_and_a_token_does_not_matter() {
    let completed = |settings: &[(&str, &str)]| {
        let mut config = with(settings);
        config.complete().expect("complete");
        config.credentials
    };
    for (token, expected) in [("a.b", Credentials::from_token("a.b")), ("", Credentials::new("ann", "p"))] {
        let mut settings = [("username", "ann"), ("password", "p"), ("token", token)];
        for _ in 0..2 {
            for _ in 0..settings.len() {
                settings.rotate_left(1);
                assert!(completed(&settings) == Some(expected.clone()), "{settings:?}");
            }
            settings.reverse();
        }
    }
    assert!(completed(&[("token", "a.b"), ("token", "")]) == Some(Credentials::from_token("a.b")));
}

#[test]
fn a_refusal_has_the_range_or_the_nearest_name() {
    assert_eq!(
        refusal("max_mirror_age", b"1s"),
        "max_mirror_age: is '1s', but must be a duration with a unit, from 5s to 1h"
    );
    let near = [("request_timeout_ms", "request_timeout"), ("user", "username"), ("endpiont", "endpoints")];
    for (typed, nearest) in near.into_iter().chain([("timeout", "request_timeout"), ("cacert", "ca_file")]) {
        assert_eq!(refusal(typed, b""), format!("name: there is no setting '{typed}'; the nearest is '{nearest}'"));
    }
    assert!(
        ["tls", "retries", "max_retries", "colour"].iter().all(|typed| refusal(typed, b"").ends_with("lists them"))
    );
}

#[test]
fn what_is_left_out_or_turned_off_changes_nothing() {
    let defaults = describe(&Config::default());
    for row in ROWS.iter().filter(|row| !matches!(row.name, "endpoints" | "proxy" | "keys_prefix")) {
        assert_eq!(describe(&with(&[(row.name, "")])), defaults, "{}", row.name);
    }
    for name in ["receipts", "cluster_id", "headers", "token"] {
        for word in ["false", "No", "off", "none", "0"] {
            assert_eq!(describe(&with(&[(name, word)])), defaults, "{name} = {word}");
        }
    }
    assert_eq!(describe(&with(&[("batch_reads", "no"), ("batch_reads", "")])), defaults);
    assert!(
        with(&[("username", "off"), ("password", "no")]).given.credentials() == Some(Credentials::new("off", "no"))
    );
    assert!(describe(&with(&[("proxy", "")])).contains("proxy = none\n"));
    assert!(describe(&with(&[("proxy", "off")])).contains("proxy = none\n"));
    assert!(describe(&with(&[("keys_prefix", "")])).contains("keys_prefix = /\n"));
    assert!(refusal("endpoints", b"").contains("leave it out"));
}

#[test]
fn a_word_for_false_is_a_path_or_pem_text_like_any_other() {
    for name in ["ca_file", "cert_file", "cert_pem"] {
        let failure = Client::new(with(&[(name, "none")])).err().expect(name);
        assert!(failure.message().contains("none") || failure.message().contains("no certificate"), "{failure}");
    }
    assert!(refusal("ca_pem", b"false").contains("holds no certificate"));
}

#[test]
fn a_value_of_another_kind_is_refused_with_what_is_accepted() {
    for row in ROWS.iter().filter(|row| matches!(row.kind, Kind::Duration | Kind::Choice | Kind::Flag | Kind::Integer))
    {
        let wrong: &[&str] = match row.kind {
            Kind::Flag => &["7"],
            Kind::Integer => &["true", "off"],
            _ => &["true", "off", "7"],
        };
        for value in wrong {
            assert!(refusal(row.name, value.as_bytes()).ends_with(row.accepts), "{} = {value}", row.name);
        }
    }
    for name in ["endpoints", "cluster_id", "proxy", "headers"] {
        assert!(refusal(name, b"yes").starts_with(name), "{name}");
    }
}

#[test]
fn an_empty_setting_of_tls_needs_endpoints_with_a_scheme() {
    for name in ["ca_file", "ca_pem", "cert_file", "key_file", "cert_pem", "key_pem", "insecure_skip_verify"] {
        with(&[(name, ""), ("endpoints", "http://a:1")]).complete().expect(name);
        let refusal = with(&[(name, ""), ("endpoints", "a:1")]).complete().expect_err(name);
        assert!(shown(&refusal).starts_with(name) && refusal.message().contains("write http://"), "{refusal}");
    }
}

#[test]
fn a_description_is_read_back_unless_it_hides_a_secret() {
    let mut config = with(&[
        ("endpoints", "https://a:1,unix:///b"),
        ("ca_file", "a, b.pem"),
        ("ca_file", "c.pem "),
        ("headers", "host: etcd.test"),
        ("proxy", "none"),
        ("cluster_id", "f"),
        ("keys_prefix", "/a b%"),
        ("namespace.encoded", "%FF%00 \\r"),
        ("receipts.encoded", "off"),
        ("username.encoded", "%20'ann'"),
    ]);
    let (text, mut copy) = (describe(&config), Config::default());
    let pairs = |text: &str| {
        text.lines().map(|line| line.split_once(" = ").map(|(a, b)| [a, b].map(String::from))).collect::<Vec<_>>()
    };
    pairs(&text).into_iter().flatten().for_each(|[name, value]| set(&mut copy, &name, value.as_bytes()).expect(&name));
    assert_eq!((describe(&copy), copy.namespace.prefix()), (text, &b"\xff\0 \\r"[..]));
    assert!(copy.tls.ca_files().eq(config.tls.ca_files()) && copy.keys.prefix == config.keys.prefix);
    assert!(copy.receipts.is_some() && copy.given.credentials() == config.given.credentials());

    for (name, value) in
        [("password", "p"), ("headers.x", "y"), ("proxy", "http://a:b@c:1"), ("endpoints", "http://a:b@c:1")]
    {
        set(&mut config, name, value.as_bytes()).expect(name);
    }
    let hidden: Vec<_> =
        pairs(&describe(&config)).into_iter().flatten().filter(|[_, value]| value.ends_with("***")).collect();
    assert_eq!(hidden.iter().filter(|[name, value]| set(&mut copy, name, value.as_bytes()).is_err()).count(), 4);
}

#[test]
fn a_path_may_begin_at_home_and_the_advice_about_pem_is_whole() {
    let home = std::env::home_dir().expect("a home directory");
    assert!(with(&[("ca_file", "~/ca.pem")]).tls.ca_files().eq([&home.join("ca.pem")]));
    assert!(refusal("ca_pem", "MIIBkTCC+".repeat(100).as_bytes()).contains("'-----BEGIN CERTIFICATE-----' at"));
}

#[test]
fn neither_a_refusal_nor_the_description_has_a_secret() {
    for (name, value) in [
        ("password hush", ""),
        ("token", "hush hush"),
        ("endpoints", "http://ann:hush,hush hush@a:1"),
        ("endpoints", "http://ann:hush"),
        ("proxy", "ftp://ann:hush@a:1"),
        ("headers", "hush"),
        ("headers", "x-key: hush\r\nhost: b"),
        ("headers.x-key", "hush\n"),
    ] {
        assert!(!refusal(name, value.as_bytes()).contains("hush"), "{name}: {}", refusal(name, value.as_bytes()));
    }
    let secrets = ["password", "key_password", "headers.x-key", "key_pem"].map(|name| (name, "hush"));
    let others = [("username", "ann"), ("endpoints", "http://ann:hush@a:1"), ("proxy", "http://ann:hush@p:1")];
    let text = describe(&with(&[&secrets[..], &others].concat()));
    assert!(!text.contains("hush"), "{text}");
    for lines in ["endpoints = http://a:1\n", "headers = x-key: ***\n", "username = ann\npassword = ***\n"] {
        assert!(text.contains(lines), "{text}");
    }
    assert!(describe(&with(&[("token", "hush")])).contains("token = ***\n"));
}

#[test]
fn headers_are_added_whole_or_not_at_all() {
    let mut config = with(&[("headers", "X-A: 1, 2, x-b: c: d"), ("headers.x-c", "1, x-d: 2"), ("headers", "x-a:3,4")]);
    for refused in ["x-e: 1, TE: b", "host: a@b", "grpc-timeout: 1S", ":path: /", "x e: 1"] {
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
    let text = describe(&with(&[("endpoints", "unix:/run/a,unixs:b, https://[127.0.0.1]:2,:3")]));
    assert!(text.starts_with("endpoints = unix:///run/a,unixs://b,https://127.0.0.1:2,https://localhost:3\n"));
    assert!(
        describe(&with(&[("endpoints", "unix:///my sockets/a")])).starts_with("endpoints = unix:///my sockets/a\n")
    );
    for list in ["a:1 b:2", "unix:/a unix:/b", "a:1\nb:2", "[a:1,b:2]", "[\"a:1\"]", "a:1,,b:2"] {
        assert!(refusal("endpoints", list.as_bytes()).starts_with("endpoints: "), "{list}");
    }
}

#[test]
fn the_variable_of_the_replacements_reads_values_in_the_same_way() {
    let select = |text| overrides::select(text, "");
    assert_eq!(
        select("ca_file=;request_timeout=;receipts=no;headers.x=off").unwrap(),
        ["receipts", "", "headers.x", "off", "ca_file", "(empty)"]
    );
    assert!(select("endpoints=a:1;ca_file=").is_err_and(|error| error.message().contains("write http://")));
}
