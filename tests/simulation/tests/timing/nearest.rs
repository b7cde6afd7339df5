//! `selection=nearest`, with members at different distances.

use std::time::Duration;

use etcd_client::Client;
use etcd_client::kv::GetOptions;
use etcd_test_simulation::network::{Condition, Host, Imposed};
use etcd_test_simulation::world::{self, World};

use crate::fixture::Asked::*;
use crate::fixture::*;

fn distance(member: usize, round_trip_ms: u64) -> Imposed {
    Condition::Delay { host: Host::Member(member), each_way: ms(round_trip_ms) / 2 }.impose()
}

fn nearest_client(world: &World, members: &[usize]) -> Client {
    client_with(world, members, |config| config.set("selection", "nearest"))
}

/// Makes calls, and returns the members that have served them, without repetitions.
fn members_of_calls(world: &World, client: &Client, count: usize, pause: Duration) -> Vec<usize> {
    let before = asked_for(world, Read).len();
    for _ in 0..count {
        client.kv().get_with("k", &GetOptions::new().serializable(true)).wait().expect("a get");
        world::sleep(pause);
    }
    let mut members: Vec<_> = asked_for(world, Read)[before..].iter().map(|(_, member)| *member).collect();
    members.dedup();
    members
}

#[test]
fn the_nearest_member_is_found_in_a_few_calls_and_then_costs_one_race_a_second() {
    for order in [[2, 1, 0], [1, 2, 0], [0, 1, 2]] {
        on_cluster(move |world| {
            let _distances = [distance(1, 30), distance(2, 60)];
            let client = nearest_client(world, &order);
            assert_eq!(members_of_calls(world, &client, 10, ms(0)).last(), Some(&0));
            members_of_calls(world, &client, 20, ms(10));
            // The requests to the far members are still on their way.
            world::sleep(ms(100));
            let races = times_of(world, AliveCheck).len() / 3;
            assert_eq!(members_of_calls(world, &client, 1000, ms(10)), [0]);
            let later_races = times_of(world, AliveCheck).len() / 3 - races;
            assert!((9..=11).contains(&later_races), "{later_races} after {races}");
        });
    }
}

#[test]
fn a_lasting_change_is_followed_and_a_short_one_is_not() {
    on_cluster(|world| {
        let (_distances, client) = ([distance(1, 30), distance(2, 60)], nearest_client(world, &[0, 1, 2]));
        members_of_calls(world, &client, 30, ms(0));
        let short = distance(0, 100);
        assert_eq!(members_of_calls(world, &client, 15, ms(100)), [0]);
        short.lift();
        assert_eq!(members_of_calls(world, &client, 20, ms(100)), [0]);
        let lasting = distance(0, 100);
        assert_eq!(members_of_calls(world, &client, 35, ms(100)), [0, 1]);
        lasting.lift();
        assert_eq!(members_of_calls(world, &client, 60, ms(100)), [1, 0]);
    });
}

#[test]
fn equally_near_members_share_the_clients() {
    on_cluster(|world| {
        let _distances = [distance(0, 60), distance(1, 10), distance(2, 10)];
        let mut clients = [0; 3];
        for _ in 0..60 {
            let client = Client::new(world.config().set("selection", "nearest")).expect("a client");
            let members = members_of_calls(world, &client, 30, ms(0));
            assert!(members.len() == 1 || (members.len(), members[0]) == (2, 0), "{members:?}");
            clients[members[members.len() - 1]] += 1;
        }
        assert!(clients[0] == 0 && clients[1] >= 20 && clients[2] >= 20, "{clients:?}");
    });
}
