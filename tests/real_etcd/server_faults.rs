//! The faults of etcd that a test may expect, each only on the releases that have it.

use etcd_client::Client;

use crate::without_v2::is_v3;

fn release(client: &Client) -> Vec<u32> {
    let server = client.version().wait().expect("a version").server;
    server.split(['.', '-']).map_while(|number| number.parse().ok()).collect()
}

/// Over v2, every 3.5 answers the update of a directory with HTTP 500.
pub(crate) fn cannot_update_a_directory(client: &Client) -> bool {
    !is_v3() && release(client).starts_with(&[3, 5])
}

/// The client asks for the cluster's id with an invalid watch. These releases look at its user before they refuse it.
pub(crate) fn looks_up_the_user_of_an_invalid_watch(client: &Client) -> bool {
    matches!(release(client)[..], [3, 4, ..38] | [3, 5, ..24] | [3, 6, ..6])
}
