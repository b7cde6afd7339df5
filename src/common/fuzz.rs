//! What the fuzz targets share, and their short, seeded form. Each folder that decodes a server's bytes has its targets
//! in a `fuzz.rs`, and `lib.rs` lists them.
#![allow(clippy::panic, clippy::indexing_slicing, reason = "only tests have this code")]

use std::fmt::Debug;

pub struct FuzzTarget {
    pub name: &'static str,
    /// Inputs that the decoder accepts.
    pub seeds: fn() -> Vec<Vec<u8>>,
    /// Panics if the decoder breaks an invariant. Returns whether it accepted the input.
    pub check: fn(&[u8]) -> bool,
}

pub fn texts(texts: &[&str]) -> Vec<Vec<u8>> {
    texts.iter().map(|text| text.as_bytes().to_vec()).collect()
}

/// Returns what `decode` makes of the input, and checks that the size of the pieces does not matter.
pub fn same_however_split<T: PartialEq + Debug>(input: &[u8], decode: impl Fn(std::slice::Chunks<'_, u8>) -> T) -> T {
    let whole = decode(input.chunks(usize::MAX));
    for size in [1, 2 + input.len() % 29] {
        assert_eq!(decode(input.chunks(size)), whole, "pieces of {size} bytes");
    }
    whole
}

impl FuzzTarget {
    /// Checks the seeds, and the same mutations of them in every run.
    pub fn check_mutations(&self, count: usize) {
        let (mut inputs, mut random) = ((self.seeds)(), fastrand::Rng::with_seed(1));
        let is_accepted = |input: &[u8]| {
            let result = std::panic::catch_unwind(|| (self.check)(input));
            result.unwrap_or_else(|_| panic!("{} fails on b\"{}\"", self.name, input.escape_ascii()))
        };
        for seed in &inputs {
            assert!(is_accepted(seed), "{} rejects its seed b\"{}\"", self.name, seed.escape_ascii());
        }
        for _ in 0..count {
            let mut input = inputs[random.usize(..inputs.len())].clone();
            for _ in 0..random.usize(1..4) {
                mutate(&mut input, &inputs[random.usize(..inputs.len())], &mut random);
            }
            // Mutations of accepted inputs reach further than those of rejected ones.
            if is_accepted(&input) {
                inputs.push(input);
            }
        }
    }
}

fn mutate(input: &mut Vec<u8>, other: &[u8], random: &mut fastrand::Rng) {
    const SPECIAL: &[u8] = b"\x00\x01\x7f\x80\xc0\xff\r\n \"\\/%-09";
    let [range, other_range] = [input.len(), other.len()].map(|length| {
        let start = random.usize(..=length);
        start..length.min(start + random.usize(..24))
    });
    match (random.u8(..7), input.get_mut(range.start)) {
        (0, Some(byte)) => *byte ^= 1 << random.u8(..8),
        (1, Some(byte)) => *byte = byte.wrapping_add_signed(random.i8(-4..=4)),
        (2, Some(byte)) => *byte = SPECIAL[random.usize(..SPECIAL.len())],
        (3, _) => input.insert(range.start, random.u8(..)),
        (4, _) => drop(input.drain(range)),
        (5, _) => input.truncate(range.end),
        _ => drop(input.splice(range, other[other_range].iter().copied())),
    }
}
