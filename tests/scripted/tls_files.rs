//! Certificates in files and texts: what is refused at once, and what happens when the files change.

use std::fs;
use std::os::unix::fs::symlink;

use etcd_client::{Client, Config, ErrorKind, LogLevel};
use etcd_test_clients::{Journal, config_over_v2, kinds};
use etcd_test_support::certificates::{LOCAL_NAMES, keys};
use etcd_test_support::tls_server::{ANSWER, answer_all, read_request};
use etcd_test_support::{Authority, RawServer, TlsFiles, wait_until};

/// Why a client cannot be made.
fn refused(config: Config) -> String {
    let failure = Client::new(config).expect_err("refused");
    assert_eq!(failure.kind(), ErrorKind::Tls, "{failure:?}");
    assert!(!failure.to_string().contains('\n'), "{failure:?}");
    failure.to_string()
}

#[test]
fn a_ca_file_that_cannot_be_used_is_refused_when_the_client_is_made() {
    let files = TlsFiles::new();
    let cut = files.authority().pem().replace("-----END CERTIFICATE-----", "");
    let broken = files.authority().pem().replace("MII", "M?I");
    let pem = files.authority().pem();
    let with_trusted = format!("{pem}{}", pem.replace("CERTIFICATE", "TRUSTED CERTIFICATE"));
    let cases = [
        ("key-only.pem", files.client().key.as_str(), "holds no certificate"),
        ("empty.pem", "", "holds no certificate"),
        ("cut.pem", &cut, "is not valid PEM"),
        ("broken.pem", &broken, "is not valid PEM"),
        ("der.pem", "\x30\x01\x02", "holds no certificate"),
        ("trusted.pem", &with_trusted, "convert it with openssl x509"),
        ("nonsense.pem", "-----BEGIN CERTIFICATE-----\nAAAA\n-----END CERTIFICATE-----\n", "number 1 cannot be used"),
    ];
    for (name, content, words) in cases {
        let path = files.write(name, content);
        let message = refused(config_over_v2(&[]).ca_file(&path));
        assert!(message.contains(&path) && message.contains(words), "{message}");
    }
    for path in ["/no/such/file.pem", "/dev/zero", "/tmp"] {
        let message = refused(config_over_v2(&[]).ca_file(path));
        assert!(message.contains(path), "{message}");
    }
}

#[test]
fn a_client_certificate_that_cannot_be_used_is_refused_when_the_client_is_made() {
    let files = TlsFiles::new();
    let (certificate, key) = files.client_paths();
    let key_text = &files.client().key;
    let cases = [
        ("pkcs1", keys::RSA_ENCRYPTED_PKCS1, "is encrypted"),
        ("pkcs8", keys::RSA_ENCRYPTED_PKCS8, "is encrypted"),
        ("other", keys::P256_SEC1, "is not that of the certificate"),
        ("none", files.authority().pem(), "holds no private key"),
        ("one_line", &key_text.replace('\n', ""), "PEM"),
        ("der", "\x30\x05\x02\x01\x00\x30\x00", "holds no private key"),
        ("nonsense", "-----BEGIN PRIVATE KEY-----\nAAAA\n-----END PRIVATE KEY-----\n", "of a kind that cannot be used"),
    ];
    for (name, content, words) in cases {
        let path = files.write(name, content);
        let message = refused(config_over_v2(&[]).client_cert_files(&certificate, &path));
        assert!(message.contains(&path) && message.contains(words), "{message}");
    }
    let message = refused(config_over_v2(&[]).client_cert_files(&key, &key));
    assert!(message.contains("holds no certificate"), "{message}");
    let message = refused(config_over_v2(&[]).set("cert_file", &certificate));
    assert!(message.contains("holds no private key"), "{message}");
    Client::new(config_over_v2(&[]).client_cert_files(&certificate, &key)).expect("a client");
}

#[test]
fn texts_that_cannot_be_used_are_refused_before_any_call() {
    let files = TlsFiles::new();
    let (ca, good) = (files.authority().pem(), files.client());
    let config = || config_over_v2(&[]);
    for text in ["nonsense", &good.key] {
        let failure = config().set("ca_pem", text).check().expect_err(text);
        assert_eq!(failure.kind(), ErrorKind::InvalidArgument, "{text}");
    }
    let with_key = |key: &str| config().set("cert_pem", &good.certificate).set("key_pem", key);
    for key in [keys::P256_SEC1, keys::RSA_ENCRYPTED_PKCS8, "", ca] {
        assert_eq!(Client::new(with_key(key)).expect_err(key).kind(), ErrorKind::InvalidArgument, "{key}");
    }
    let failure = config().set("server_name", "not a name").check().expect_err("no name");
    assert_eq!(failure.kind(), ErrorKind::InvalidArgument);
    let failure = Client::new(config().set("key_file", files.client_paths().1)).expect_err("no certificate");
    assert_eq!(failure.kind(), ErrorKind::InvalidArgument);
    Client::new(with_key(&good.key).set("ca_pem", ca).set("server_name", "")).expect("a client");
}

#[test]
fn pem_is_read_as_editors_write_it() {
    let files = TlsFiles::new();
    let (ca, other) = (files.authority().pem(), Authority::new("other"));
    let server = closing(files.authority(), None);
    let of_two_files = format!("\u{feff}{}\u{feff}{ca}", other.pem());
    for text in [format!("\u{feff}{ca}"), of_two_files, ca.replace('\n', "\r\n")] {
        let config = || config_over_v2(&[]).endpoints([server.https()]);
        let client = Client::new(config().set("ca_pem", &text)).expect("a client");
        client.keys().get("/a").wait().expect("a text");
        let client = Client::new(config().ca_file(files.write("other.pem", &text))).expect("a client");
        client.keys().get("/a").wait().expect("a file");
    }
    let with_mark = |text: &str| format!("\u{feff}{text}");
    let (certificate, key) = (with_mark(&files.client().certificate), with_mark(&files.client().key));
    Client::new(config_over_v2(&[]).set("cert_pem", &certificate).set("key_pem", &key)).expect("a client");
}

/// Answers one request per connection, so that each call makes a connection of its own.
pub(crate) fn closing(authority: &Authority, clients: Option<&Authority>) -> RawServer {
    let config = authority.server(&LOCAL_NAMES).server_config(clients);
    RawServer::tls(config, |_, mut stream| {
        use std::io::Write;
        if read_request(&mut stream).is_some() {
            let _ = stream.write_all(&ANSWER.replace("200 OK\r\n", "200 OK\r\nConnection: close\r\n").into_bytes());
            stream.conn.send_close_notify();
            let _ = stream.flush();
        }
    })
}

#[test]
fn a_ca_file_that_changes_is_read_again_and_a_broken_one_changes_nothing() {
    let files = TlsFiles::new();
    let next = Authority::new("the next authority");
    let (old, new) = (closing(files.authority(), None), closing(&next, None));
    let journal = Journal::new();
    let config = || config_over_v2(&[]).endpoints([old.https()]).ca_file(files.ca_path());
    let client = Client::new(journal.on(config(), LogLevel::Info)).expect("a client");
    client.keys().get("/foo").wait().expect("the old authority");

    // Half of the new file, as if it were still being written.
    files.write("ca.pem", &next.pem()[..next.pem().len() / 2]);
    let warned = || journal.lines().iter().filter(|line| line.1.contains("the old ones stay in use")).count();
    wait_until("the half file is noticed", || {
        client.keys().get("/foo").wait().expect("the old authority is still trusted");
        warned() == 1
    });
    std::thread::sleep(std::time::Duration::from_millis(1100));
    client.keys().get("/foo").wait().expect("the old authority is still trusted");
    assert_eq!(warned(), 1, "told once: {:?}", journal.lines());

    files.write("ca.pem", next.pem());
    client.set_endpoints([new.https()]).expect("replaced");
    wait_until("the new file is read", || client.keys().get("/foo").wait().is_ok());
    client.set_endpoints([old.https()]).expect("replaced");
    let failure = client.keys().get("/foo").wait().expect_err("the old authority is not trusted any more");
    assert_eq!(kinds(&failure), [ErrorKind::Tls], "{failure:?}");
}

#[test]
fn a_second_client_of_the_same_process_needs_the_files_too() {
    let files = TlsFiles::new();
    let config = config_over_v2(&[]).ca_file(files.ca_path());
    Client::new(config.clone()).expect("the first client");
    fs::remove_file(files.ca_path()).expect("removed");
    assert!(refused(config).contains("cannot read"));
}

#[test]
fn connections_that_are_open_survive_a_change_of_the_files() {
    let files = TlsFiles::new();
    let config = files.server().server_config(None);
    let server = RawServer::tls(config, |_, mut stream| answer_all(&mut stream));
    let client =
        Client::new(config_over_v2(&[]).endpoints([server.https()]).ca_file(files.ca_path())).expect("a client");
    client.keys().get("/foo").wait().expect("answered");
    files.write("ca.pem", Authority::new("other").pem());
    std::thread::sleep(std::time::Duration::from_millis(1100));
    client.keys().create("/foo", "bar").wait().expect("over the same connection");
    assert_eq!(server.connections(), 1);
}

fn named_pipe(files: &TlsFiles, name: &str) -> String {
    let path = files.directory().join(name).display().to_string();
    assert!(std::process::Command::new("mkfifo").arg(&path).status().expect("mkfifo").success());
    path
}

#[test]
fn a_key_from_a_named_pipe_is_read_once_and_serves_after_a_reload() {
    let (files, journal) = (TlsFiles::new(), Journal::new());
    let server = closing(files.authority(), Some(files.authority()));
    let pipe = named_pipe(&files, "pipe");
    let (path, key) = (pipe.clone(), files.client().key.clone());
    std::thread::spawn(move || fs::write(path, key));
    let config = config_over_v2(&[]).endpoints([server.https()]).ca_file(files.ca_path());
    let client = Client::new(journal.on(config.client_cert_files(files.client_paths().0, &pipe), LogLevel::Info))
        .expect("a client");
    let logs = |words: &str| {
        wait_until(words, || {
            client.keys().get("/foo").wait().expect("the key is still there");
            journal.lines().iter().any(|line| line.1.contains(words))
        });
    };
    files.write("ca.pem", &files.authority().pem().repeat(2));
    logs("were read again");
    fs::rename(named_pipe(&files, "another"), files.ca_path()).expect("renamed");
    logs("is no longer a regular file");
}

#[test]
fn a_second_certificate_that_is_passed_over_is_named_by_its_line() {
    let files = TlsFiles::new();
    let server = closing(files.authority(), None);
    let first = files.authority().pem().trim_end();
    let joined = format!("{first}{}", Authority::new("second").pem());
    let path = files.write("joined.pem", &joined);
    let config = || config_over_v2(&[]).endpoints([server.https()]);
    for (config, source) in
        [(config().ca_file(&path), path.as_str()), (config().set("ca_pem", &joined), "text of the CA")]
    {
        let journal = Journal::new();
        let client = Client::new(journal.on(config, LogLevel::Warn)).expect("a client");
        client.keys().get("/foo").wait().expect("the first is trusted");
        let words = format!("{source} is ignored: line {} has something before", first.lines().count());
        assert!(matches!(&journal.lines()[..], [line] if line.1.contains(&words)), "{:?}", journal.lines());
    }
}

// Kubernetes keeps a secret in a directory with a date, and turns one link to it.
#[test]
fn a_client_certificate_behind_a_link_that_is_turned_is_read_again() {
    let files = TlsFiles::new();
    let other = Authority::new("the next authority");
    let next = other.client("next");
    let directory = files.directory();
    for (name, identity) in [("1", files.client()), ("2", &next)] {
        fs::create_dir(directory.join(name)).expect("a directory");
        files.write(&format!("{name}/tls.crt"), &identity.certificate);
        files.write(&format!("{name}/tls.key"), &identity.key);
    }
    symlink("1", directory.join("data")).expect("a link");
    for name in ["tls.crt", "tls.key"] {
        symlink(format!("data/{name}"), directory.join(name)).expect("a link");
    }
    let path = |name: &str| directory.join(name).display().to_string();
    let old = closing(files.authority(), Some(files.authority()));
    let new = closing(files.authority(), Some(&other));
    let config = config_over_v2(&[]).endpoints([old.https()]).ca_file(files.ca_path());
    let client = Client::new(config.client_cert_files(path("tls.crt"), path("tls.key"))).expect("a client");
    client.keys().get("/foo").wait().expect("the first certificate");

    symlink("2", directory.join("turned")).expect("a link");
    fs::rename(directory.join("turned"), directory.join("data")).expect("turn the link");
    client.set_endpoints([new.https()]).expect("replaced");
    wait_until("the second certificate is shown", || client.keys().get("/foo").wait().is_ok());
}

#[test]
#[ignore = "run by the test before, in a process of its own"]
fn with_the_systems_authorities() {
    let Ok(server) = std::env::var("SCRIPTED_TLS_SERVER") else { return };
    let config = config_over_v2(&[]).endpoints([server]);
    let other = Authority::new("other");
    let config = match (std::env::var_os("SCRIPTED_TLS_BOTH"), std::env::var_os("SCRIPTED_TLS_OTHER")) {
        (Some(_), _) => config.set("ca_pem", other.pem()).set("system_roots", "true"),
        (_, Some(_)) => config.set("ca_pem", other.pem()),
        _ => config,
    };
    let client = Client::new(config).expect("a client");
    client.keys().get("/foo").wait().expect("trusted");
}

mod slow {
    use super::*;

    #[test]
    fn authorities_of_the_system_are_where_ssl_cert_file_says() {
        let files = TlsFiles::new();
        let server = closing(files.authority(), None);
        let failure = |variables: &[(&str, &str)]| {
            let mut command = std::process::Command::new(std::env::current_exe().expect("this program"));
            command.args(["--exact", "tls_files::with_the_systems_authorities", "--ignored"]);
            command.env("SCRIPTED_TLS_SERVER", server.https());
            let output = command.envs(variables.iter().copied()).output().expect("start it");
            (!output.status.success())
                .then(|| String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned())
        };
        let run = |variables: &[(&str, &str)]| failure(variables).is_none();
        assert!(!run(&[]), "nobody trusts an authority of a test");
        assert!(run(&[("SSL_CERT_FILE", &files.ca_path())]));
        assert!(run(&[("SSL_CERT_FILE", &files.ca_path()), ("SCRIPTED_TLS_BOTH", "1")]));
        assert!(!run(&[("SSL_CERT_FILE", &files.ca_path()), ("SCRIPTED_TLS_OTHER", "1")]), "only the given one counts");

        // An empty variable counts as unset. What is said without one depends on whether this machine has authorities.
        let says_unknown =
            |variables| failure(variables).expect("not trusted").contains("signed by an unknown authority");
        let unset = says_unknown(&[]);
        assert_eq!(says_unknown(&[("SSL_CERT_FILE", "")]), unset);
        assert_eq!(says_unknown(&[("SSL_CERT_DIR", "")]), unset);
        assert_eq!(says_unknown(&[("SSL_CERT_FILE", ""), ("SSL_CERT_DIR", "")]), unset);
        let directory = files.directory().display().to_string();
        assert!(run(&[("SSL_CERT_FILE", ""), ("SSL_CERT_DIR", &directory)]));
        assert!(run(&[("SSL_CERT_FILE", &files.ca_path()), ("SSL_CERT_DIR", "")]));
    }
}
