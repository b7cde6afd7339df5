//! The table of deployments.
//!
//! A server is a word. `-` is silent, and `x` has failed. Otherwise its letter is the cluster: in upper case it lists several
//! members, in lower case one, and `p` tells no id. A digit is the minor release. `+` serves v2, and `?` tells nothing of v2;
//! the others refuse it.

use super::*;

fn id(letter: char) -> Option<ClusterId> {
    ClusterId::new(letter.to_ascii_lowercase().into()).filter(|_| letter != 'p')
}

fn report(word: &str) -> Report {
    let letter = word.chars().next().expect("a word");
    let unanswered = Report { is_complete: letter != '-', ..Report::of(&word.into()) };
    if "-x".contains(letter) {
        return unanswered;
    }
    Report {
        has_answered: true,
        id: id(letter),
        has_several_members: id(letter).map(|_| letter.is_uppercase()),
        release: word.chars().find_map(|digit| digit.to_digit(10)).map(|minor| Release([3, minor, 0])),
        serves_v2: if word.contains('?') { None } else { Some(word.contains('+')) },
        serves_v3: true,
        ..unanswered
    }
}

fn judge(servers: &str, known: &Known, has_waited: bool) -> String {
    let reports: Vec<_> = servers.split(' ').map(report).collect();
    let Some(cluster) = choose_cluster(&reports, known, has_waited) else { return "none".to_owned() };
    let letter = "abcp".chars().find(|letter| id(*letter) == cluster.0).expect("a cluster of the table");
    match choose_protocol(&reports, cluster, known, has_waited) {
        None => format!("{letter}"),
        Some(Api::V2) => format!("{letter} v2"),
        Some(Api::V3 | Api::V3UnlessOthersUseV2) => format!("{letter} v3"),
        Some(Api::TooNewForV2(_)) => format!("{letter} too new"),
    }
}

/// Each row has the verdict before the wait, and after it.
fn assert_table(known: &Known, rows: &[(&str, &str, &str, &str)]) {
    for (deployment, servers, at_once, after_wait) in rows {
        let verdicts = [false, true].map(|has_waited| judge(servers, known, has_waited));
        assert_eq!(verdicts, [*at_once, *after_wait], "{deployment}: {servers}");
    }
}

#[test]
fn a_new_client() {
    let rows = [
        ("healthy", "A7 A7 -", "a too new", "a too new"),
        ("healthy, with v2", "A4+ A4+ -", "a v2", "a v2"),
        ("healthy, with v2 on 3.5", "A5+ A5+ -", "a", "a v2"),
        ("healthy, without v2", "A5 A5 A5", "a", "a v3"),
        ("only one member has v2", "A5 A5 A5+", "a", "a v2"),
        ("in the middle of an upgrade", "A5+ A5+ A6", "a too new", "a too new"),
        ("one member down", "A5 A5 x", "a", "a v3"),
        ("one endpoint of three in reach", "A7 - x", "none", "a too new"),
        ("balancer", "A5", "a", "a v3"),
        ("name with several addresses, one stray", "b7 A5+ A5+", "a", "a v2"),
        ("stray member, majority far away", "b7 - -", "none", "none"),
        ("stray member, others down", "b7 x x", "none", "none"),
        ("stray member beside one real one", "b5+ A5 x", "none", "a v3"),
        ("two stray members beside a real one", "b7 c7 A4+", "none", "a v2"),
        ("two clusters", "A7 B7", "none", "none"),
        ("two lone servers, one with v2", "a4+ b4", "none", "none"),
        ("sidecar whose member is down", "A5 x A5", "a", "a v3"),
        ("proxy that passes only gRPC", "A?", "a", "a"),
        ("proxy that passes only gRPC and /version", "A7?", "a too new", "a too new"),
        ("narrow rights, and a list that wants a login", "A6 x x", "none", "a too new"),
        ("distant server, short deadlines", "-", "none", "none"),
        ("ports 2379 and 4001", "a4+ x", "none", "a v2"),
        ("kine", "p x x", "none", "p v3"),
        ("one etcd and its grpc-proxy", "a5 p", "none", "p v3"),
        ("stray member beside grpc-proxies, or sidecars that refuse", "b7 p p", "none", "p v3"),
        ("stray member beside one grpc-proxy", "b7 p", "none", "p v3"),
        ("two stray members with one id", "b7 b7 A5", "none", "a v3"),
        ("a lone etcd at two of three endpoints", "a7 a7 x", "none", "a too new"),
        ("a lone etcd at all endpoints", "a7 a7", "a too new", "a too new"),
        ("real member beside grpc-proxies", "A5 p p", "none", "a v3"),
        ("all down", "x x -", "none", "none"),
        ("undecidable: a stray member and one silent server", "b7 -", "none", "b too new"),
    ];
    assert_table(&Known::default(), &rows);
}

#[test]
fn a_client_that_has_its_cluster() {
    let known = Known { id: id('a'), has_several_members: true, protocol: Protocol::V3, ..Known::default() };
    let rows = [
        ("a member comes back empty", "b - A", "a", "a v3"),
        ("the others are down", "b x -", "none", "a"),
        ("restore with another id", "B B -", "none", "b v3"),
        ("a member with the old id is left", "B B A", "a", "a v3"),
        ("restore that has reached one server", "B x x", "none", "a"),
        ("name that drops its real members", "b", "none", "a"),
    ];
    assert_table(&known, &rows);
    let unlisted = ["b", "b"].map(|word| Report { has_several_members: None, ..report(word) });
    assert_eq!(choose_cluster(&unlisted, &known, true), Some(Chosen(id('a'))), "a list of members that has failed");
    let of_one = Known { has_several_members: false, ..known.clone() };
    assert_table(&of_one, &[("lone etcd that was made anew", "b b", "none", "b v3")]);
    assert_table(&Known { is_named: true, ..known }, &[("cluster_id", "B B B", "none", "a")]);
}

#[test]
fn a_client_that_keeps_to_v2() {
    let known = Known { protocol: Protocol::V2, ..Known::default() };
    let rows = [
        ("proxies that pass only the keys", "p? p?", "none", "p v2"),
        ("a member that v2 would crash", "A5+ A5+ A6", "a too new", "a too new"),
        ("a stray member on 3.6", "A5+ A5+ b6", "a", "a v2"),
    ];
    assert_table(&known, &rows);
    let rows = [
        ("the member on 3.6 is down", "A5+ A5+ x", "a too new", "a too new"),
        ("it was downgraded", "A5+ A5+ A5", "a", "a v2"),
    ];
    assert_table(&Known { too_new: Some("A5".into()), ..known }, &rows);
}
