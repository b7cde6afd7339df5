use super::table::Kind;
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
fn a_comment_hides_no_further_line() {
    let is_cleaned = |row: &&Row| !row.kind.is_verbatim() && row.kind != Kind::Pem && row.name != "username";
    for row in ROWS.iter().filter(is_cleaned) {
        for typed in [format!("{0} # first\n{0}", row.example), format!(" # why\n{}", row.example)] {
            assert!(refusal(row.name, typed.as_bytes()).starts_with(row.name), "{}", row.name);
        }
    }
}

#[test]
fn a_password_or_prefix_is_never_altered() {
    let config = with(&[("password", "\"p w\" #\r"), ("username", " 'ann'\r"), ("namespace", " 'a/',\r")]);
    assert!(config.credentials == Some(Credentials::new("ann", "\"p w\" #\r")));
    assert_eq!(config.namespace.prefix(), b" 'a/',\r");
    assert!(describe(&config).contains("namespace.encoded = %20%27a/%27,%0D\n"));
    assert!(refusal("ca_file", b"ca.pem\r").contains("carriage return"));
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
    for name in ["receipts", "cluster_id", "headers", "token", "ca_file", "cert_file", "key_file", "ca_pem", "key_pem"]
    {
        for word in ["false", "No", "off", "none", "0"] {
            assert_eq!(describe(&with(&[(name, word)])), defaults, "{name} = {word}");
        }
    }
    assert_eq!(describe(&with(&[("batch_reads", "no"), ("batch_reads", "")])), defaults);
    assert!(with(&[("username", "off"), ("password", "no")]).credentials == Some(Credentials::new("off", "no")));
}

#[test]
fn an_empty_setting_of_tls_needs_endpoints_with_a_scheme() {
    for name in ["ca_file", "ca_pem", "cert_file", "key_file", "cert_pem", "key_pem", "insecure_skip_verify"] {
        with(&[(name, ""), ("endpoints", "http://a:1")]).complete().expect(name);
        let refusal = with(&[(name, ""), ("endpoints", "a:1")]).complete().expect_err(name);
        assert!(refusal.message().starts_with(name) && refusal.message().contains("write http://"), "{refusal}");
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
    assert!(copy.receipts.is_some() && copy.credentials == config.credentials);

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
    assert!(refusal("ca_pem", "MIIBkTCC+".repeat(100).as_bytes()).ends_with("and ends with '-----END ...-----'"));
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
    let text = describe(&with(&[("endpoints", "unix:/run/a unixs:b https://[127.0.0.1]:2 :3")]));
    assert!(text.starts_with("endpoints = unix:///run/a,unixs://b,https://127.0.0.1:2,https://localhost:3\n"));
    assert!(
        describe(&with(&[("endpoints", "unix:///my sockets/a")])).starts_with("endpoints = unix:///my sockets/a\n")
    );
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
