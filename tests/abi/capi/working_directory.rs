//! A relative path keeps its meaning when the program changes its directory, as daemons do.

use std::os::unix::net::UnixListener;

use etcd_client::capi::client::config::ETCD_PROTOCOL_V2;
use etcd_test_support::certificates::LOCAL_NAMES;
use etcd_test_support::tls_server::answer_all;
use etcd_test_support::{Authority, PrivateDir, RawServer, TlsFiles, wait_until};

use crate::alone::in_a_process_of_its_own;
use crate::harness::Config;

#[test]
fn certificates_are_renewed_after_a_change_of_directory() {
    in_a_process_of_its_own("working_directory::certificates_are_renewed_after_a_change_of_directory", || {
        let (files, renewed) = (TlsFiles::new(), Authority::new("renewed"));
        let write = |authority: &Authority| {
            let identity = authority.client("client");
            files.write("relative-ca.pem", authority.pem());
            files.write("relative-cert.pem", &identity.certificate);
            files.write("relative-key.pem", &identity.key);
        };
        let tls = renewed.server(&LOCAL_NAMES).server_config(Some(&renewed));
        let server = RawServer::tls(tls, |_, mut stream| answer_all(&mut stream));
        write(files.authority());
        std::env::set_current_dir(files.directory()).expect("the directory of the files");
        let config =
            Config::new(&[]).endpoints(&[server.https()]).protocol(ETCD_PROTOCOL_V2).ca_file("relative-ca.pem");
        let client = config.client_cert_files("relative-cert.pem", Some("relative-key.pem")).build();
        std::env::set_current_dir("/").expect("the root");
        client.get("/a").expect_err("another authority");
        write(&renewed);
        wait_until("the new certificates are used", || client.get("/a").is_ok());
    });
}

#[test]
fn a_socket_is_found_after_a_change_of_directory() {
    in_a_process_of_its_own("working_directory::a_socket_is_found_after_a_change_of_directory", || {
        let dir = PrivateDir::on_disk();
        let deep = dir.path().join("d".repeat(120));
        std::fs::create_dir(&deep).expect("a directory");
        // The absolute path of the second is too long for a socket's address, so it stays relative.
        for (directory, afterwards) in [(dir.path(), "/".as_ref()), (&*deep, &*deep)] {
            std::env::set_current_dir(directory).expect("the directory of the socket");
            let listener = UnixListener::bind("etcd.sock").expect("listen");
            std::thread::spawn(move || listener.incoming().flatten().for_each(|mut stream| answer_all(&mut stream)));
            let client =
                Config::new(&[]).endpoints(&["unix://etcd.sock".to_owned()]).protocol(ETCD_PROTOCOL_V2).build();
            std::env::set_current_dir::<&std::path::Path>(afterwards).expect("another directory");
            client.get("/a").expect("an answer");
            assert_eq!(client.endpoints(), ["unix://etcd.sock"]);
        }
    });
}
