//! The same certificates for this library and for Go's crypto/tls. `tests/lib/go/v3/certificates` generates and serves them.

use etcd_client::{Client, ErrorKind};
use etcd_test_clients::{config_over_v2, kinds};
use serde::Deserialize;

use self::Expected::{Accepted, OnlyGoAccepts, OnlyWeAccept, Refused};
use crate::go_client::GoClient;

#[derive(Deserialize)]
struct Served {
    name: String,
    endpoint: String,
    host: String,
    trusted: String,
    /// It is empty if Go has connected.
    refusal: String,
}

/// The text is the cause, which our message must have.
#[derive(Debug, Clone, Copy)]
enum Expected {
    Accepted,
    Refused(&'static str),
    OnlyGoAccepts(&'static str),
    OnlyWeAccept,
}

/// docs/guide/limits.md lists every difference.
#[rustfmt::skip]
const SETS: &[(&str, Expected)] = &[
    ("plain", Accepted),
    ("intermediate", Accepted),
    ("intermediate that is not sent", Refused("signed by an unknown authority")),
    ("intermediate that is given", Accepted),
    ("chain out of order", Accepted),
    ("root with another key", Refused("its signature is not accepted")),

    ("expired server", Refused("the server's certificate expired on 2021-01-01")),
    ("early server", Refused("the server's certificate is not valid before 2199-01-01")),
    ("expired root", Refused("the trusted CA 'CN=root' expired on 2021-01-01")),
    ("early root", Refused("the trusted CA 'CN=root' is not valid before 2199-01-01")),
    ("expired intermediate", Refused("'CN=middle', which the server sent, expired on 2021-01-01")),
    ("expired intermediate beside its root", Refused("the trusted CA 'CN=middle' expired on 2021-01-01")),
    ("expired root beside its renewal", Accepted),
    ("expired intermediate beside its renewal", Accepted),
    ("root since the year 1", Accepted),
    ("root since 1960", Accepted),
    ("server since 1960", OnlyGoAccepts("the server's certificate has a date before 1970")),

    ("server for clients", Refused("the server's certificate is not meant for servers")),
    ("root for clients", Refused("'CN=root' is not meant for servers")),
    ("intermediate for clients", Refused("'CN=middle', which the server sent, is not meant for servers")),
    ("server for anything", Accepted),
    ("intermediate for anything", Accepted),

    ("intermediate below pathlen 0", Refused("'CN=root' allows 0 CAs below it (pathlen:0), and the chain has 1")),
    ("intermediate below pathlen 1", Accepted),
    ("root with pathlen 1000", Accepted),
    ("intermediate below an intermediate with pathlen 0", Refused("'CN=narrow', which the server sent, allows 0 CAs")),
    ("root without keyCertSign", Refused("'CN=root' may not sign certificates: it lacks keyCertSign")),
    ("intermediate without keyCertSign", Refused("sent, may not sign certificates: it lacks keyCertSign")),
    ("no key usages", Accepted),
    ("root with CA:FALSE", Refused("'CN=root' may not sign certificates: it lacks basicConstraints")),
    ("root without basicConstraints", Refused("'CN=root' may not sign certificates: it lacks basicConstraints")),
    ("intermediate with CA:FALSE", Refused("sent, may not sign certificates: it lacks basicConstraints")),
    ("root of version 1", Accepted),
    ("intermediate of version 1", Refused("'CN=middle', which the server sent, is one of X.509 version 1")),
    ("server of version 1", Refused("the server's certificate is one of X.509 version 1")),
    ("server that spells out CA:FALSE", Accepted),

    ("server with CA:TRUE", Accepted),
    ("server with CA:TRUE below pathlen 0", Accepted),
    ("server with CA:TRUE and a wrong signature", Refused("its signature is not accepted")),
    ("server with CA:TRUE outside the constraint", Refused("'CN=root' has name constraints that exclude")),
    ("server with CA:TRUE that was issued again", Refused("but is another certificate")),

    ("own, issued", Accepted),
    ("own, self-signed", Accepted),
    ("own, with CA:TRUE", Accepted),
    ("own, with CA:TRUE, for clients", Refused("is not meant for servers")),
    ("own, expired", Refused("expired on 2021-01-01")),
    ("own, for another name", Refused("it is for 'other.test'")),
    ("signed by a server's issued certificate", Refused("'CN=issued' may not sign certificates")),
    ("signed by a server's self-signed certificate", OnlyWeAccept),

    ("name in capitals", Accepted),
    ("common name alone", Refused("its common name does not count")),
    ("wildcard", Accepted),
    ("short wildcard", Accepted),
    ("short wildcard for two labels", Refused("it is for '*.test'")),
    ("short wildcard for no label", Refused("it is for '*.etcd'")),
    ("star alone", Refused("it is for '*'")),
    ("star within a label", Refused("it is for 'etcd*.etcd'")),
    ("address", Accepted),
    ("another address", Refused("it is for 'etcd.example.test', '127.0.0.1'")),
    ("address as a DNS name", Refused("IP:127.0.0.1 in place of DNS:127.0.0.1")),

    ("name within the constraint", Accepted),
    ("name that is excluded", Refused("'CN=middle', which the server sent, has name constraints that exclude")),
    ("wildcard over an excluded name", Refused("has name constraints that exclude")),
    ("short wildcard outside the constraint", Refused("cannot be checked against a short wildcard")),
    ("short wildcard within the constraint", OnlyGoAccepts("cannot be checked against a short wildcard")),
    ("URI within the constraint", OnlyGoAccepts("'CN=root' has name constraints on URIs")),
    ("URI below a constraint on DNS names", Accepted),
    ("URN below a constraint on DNS names", Refused("'urn:a:b' without a domain")),
    ("root with a critical constraint on registered IDs", Refused("critical extension nameConstraints")),

    ("root with an unknown critical extension", Refused("'CN=root' has the critical extension 2.5.29.99")),
    ("intermediate with an unknown critical extension", Refused("sent, has the critical extension 2.5.29.99")),
    ("server with an unknown critical extension", Refused("certificate has the critical extension 2.5.29.99")),
    ("root with critical certificatePolicies", Accepted),
    ("intermediate with critical certificatePolicies", OnlyGoAccepts("sent, has the critical extension certificatePolicies")),
    ("intermediate with critical policyConstraints", OnlyGoAccepts("sent, has the critical extension policyConstraints")),
    ("intermediate with critical inhibitAnyPolicy", OnlyGoAccepts("sent, has the critical extension inhibitAnyPolicy")),
    ("demanded policy that is shared", Accepted),
    ("demanded policy below anyPolicy", Accepted),
    ("demanded policy that differs", Refused("the chain has none in common")),
    ("demanded policy that is mapped", OnlyGoAccepts("policyMappings cannot be followed")),
    ("anyPolicy that is mapped", Refused("anyPolicy in its policyMappings")),

    ("negative serial number", Refused("has a negative serial number")),
    ("underscore in a PrintableString", Refused("a character that its type of string must not have")),
    ("extension twice", Refused("the extension 2.5.29.99 twice")),

    ("P-384, Ed25519 and RSA", Accepted),
    ("RSA-PSS", Accepted),
    ("SHA-1", Refused("is signed with SHA-1")),
    ("root with RSA of 1024 bits", OnlyGoAccepts("'CN=root' has an RSA key of 1024 bits")),
    ("server with RSA of 1024 bits", OnlyGoAccepts("the server's certificate has an RSA key of 1024 bits")),
];

#[test]
fn certificates_are_judged_as_by_go_and_a_refusal_has_its_cause() {
    let Some(mut go) = GoClient::start_certificates() else { return };
    let served: Vec<Served> = go.exchange(&());
    assert!(served.iter().map(|set| set.name.as_str()).eq(SETS.iter().map(|(name, _)| *name)), "the lists differ");
    let mut wrong = Vec::new();
    for (set, (name, expected)) in served.iter().zip(SETS) {
        let config = config_over_v2(&[]).endpoints([&set.endpoint]).set("server_name", &set.host);
        let client = Client::new(config.set("ca_pem", &set.trusted)).expect("a client");
        let ours = client.keys().get("/a").wait().map(drop);
        let is_right = match (*expected, set.refusal.is_empty(), &ours) {
            (Accepted, true, Ok(())) | (OnlyWeAccept, false, Ok(())) => true,
            (Refused(cause), false, Err(error)) | (OnlyGoAccepts(cause), true, Err(error)) => {
                kinds(error) == [ErrorKind::Tls] && error.to_string().contains(cause)
            }
            _ => false,
        };
        if !is_right {
            let ours = ours.map_err(|error| error.to_string());
            wrong.push(format!("{name}: expected {expected:?}\n  Go: '{}'\n  we: {ours:?}", set.refusal));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}
