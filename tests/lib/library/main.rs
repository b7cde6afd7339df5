//! Building this in the workspace compiles the library with the features that the tests need, and no crate of the tests.

fn main() {}
