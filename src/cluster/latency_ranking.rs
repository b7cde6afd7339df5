//! The results of the races of `nearest.rs`: when the next is due, and when an endpoint has won often enough. It does no
//! I/O.

use std::time::{Duration, Instant};

/// So many races follow each other at once, and few wins suffice. The first ones mostly measure new connections.
const FIRST_RACES: u32 = 20;
const FIRST_WINS: u32 = 3;

/// Later a change must last for a few seconds.
const INTERVAL: Duration = Duration::from_secs(1);
const WINS: u32 = 5;

/// A win needs both a share of the winner's time and a fixed lead, so that equal members keep their clients.
const MIN_LEAD_PERCENT: u32 = 15;
const MIN_LEAD: Duration = Duration::from_millis(2);

/// A client's own load slows the member that it uses, so any other can look nearer. Each move therefore doubles the
/// fixed lead, which halves again after this time.
const LEAD_HALF_LIFE: Duration = Duration::from_secs(60);
const MAX_DOUBLINGS: u32 = 8;

/// The time of each endpoint in one race. None if it has not answered before the call ended.
pub type Times = Vec<Option<Duration>>;

#[derive(Debug, Default)]
pub struct LatencyRanking {
    races: u32,
    next_race: Option<Instant>,
    /// How often in a row each endpoint has beaten the pinned one.
    wins: Vec<u32>,
    /// The time of the last move, and the doublings of the lead since then.
    last_move: Option<(Instant, u32)>,
}

impl LatencyRanking {
    /// Returns whether a race is due. The caller must then run it.
    pub fn claim_race(&mut self, now: Instant) -> bool {
        let is_due = self.next_race.is_none_or(|due| due <= now);
        if is_due {
            self.next_race = Some(now + INTERVAL);
        }
        is_due
    }

    /// Returns the position of the endpoint to pin, if that changes. A race without `pinned_time` does not count.
    pub fn record(&mut self, times: &Times, pinned_time: Option<Duration>, now: Instant) -> Option<usize> {
        self.races = self.races.saturating_add(1);
        let is_early = self.races <= FIRST_RACES;
        self.next_race.take_if(|_| is_early);
        let (pinned_time, doublings) = (pinned_time?, self.doublings(now));
        let has_won =
            |time: Duration| time + (time * MIN_LEAD_PERCENT / 100).max(MIN_LEAD * (1 << doublings)) < pinned_time;
        self.wins.resize(times.len(), 0);
        for (wins, time) in self.wins.iter_mut().zip(times) {
            *wins = if time.is_some_and(has_won) { *wins + 1 } else { 0 };
        }
        let needed = if is_early { FIRST_WINS } else { WINS };
        let winners = self.wins.iter().zip(times).enumerate().filter(|(_, (wins, _))| **wins >= needed);
        let (winner, _) = winners.min_by_key(|(_, (_, time))| **time)?;
        self.wins.clear();
        self.last_move = Some((now, (doublings + 1).min(MAX_DOUBLINGS)));
        Some(winner)
    }

    fn doublings(&self, now: Instant) -> u32 {
        self.last_move.map_or(0, |(at, doublings)| {
            let halvings = now.saturating_duration_since(at).as_secs() / LEAD_HALF_LIFE.as_secs();
            doublings.saturating_sub(u32::try_from(halvings).unwrap_or(u32::MAX))
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Runs a race each second, and returns the seconds in which the pin moved. `ms` gets the second and the pin.
    fn moves(seconds: u64, ms: impl Fn(u64, usize) -> [u64; 3]) -> Vec<(u64, usize)> {
        let (mut ranking, mut pin, start) = (LatencyRanking::default(), 0, Instant::now());
        let race = |second| {
            let times = ms(second, pin).map(|ms| Some(Duration::from_millis(ms))).to_vec();
            pin = ranking.record(&times, times[pin], start + Duration::from_secs(second))?;
            Some((second, pin))
        };
        (0..seconds).filter_map(race).collect()
    }

    #[test]
    fn the_fastest_wins_after_three_races_and_a_small_lead_never() {
        assert_eq!(moves(100, |_, _| [60, 30, 1]), [(2, 2)]);
        assert_eq!([moves(100, |_, _| [3, 1, 1]), moves(100, |_, _| [68, 60, 60])], [[], []]);
    }

    #[test]
    fn a_lasting_change_is_followed_and_a_short_one_is_not() {
        let is_slow = |second| (30..34).contains(&second) || second >= 50;
        assert_eq!(moves(100, |second, _| [if is_slow(second) { 90 } else { 1 }, 30, 60]), [(54, 1)]);
    }

    #[test]
    fn a_client_that_slows_its_own_member_soon_stays() {
        let moved = moves(60, |_, pin| [0, 1, 2].map(|position| if position == pin { 8 } else { 1 }));
        assert_eq!(moved.len(), 2, "{moved:?}");
    }
}
