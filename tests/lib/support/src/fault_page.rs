//! The parts of docs/performance.md that tests measure.

use std::sync::Mutex;
use std::{env, fs};

use crate::stage::repository;

const END: &str = "<!-- end of figures -->";

/// Prints a part of the page. In `make figures`, also puts it between its two comments. The text ends with a line feed.
pub fn publish(name: &str, text: &str) {
    static PAGE: Mutex<()> = Mutex::new(());
    println!("{text}");
    if env::var_os("ETCD_WRITE_FIGURES").is_none() {
        return;
    }
    let (_alone, path) = (PAGE.lock(), repository().join("docs/performance.md"));
    let (page, begin) = (fs::read_to_string(&path).expect("read the page"), format!("<!-- figures: {name} -->"));
    let (before, rest) = page.split_once(&begin).expect("the comment that begins the part");
    let (_, after) = rest.split_once(END).expect("the comment that ends the part");
    fs::write(&path, format!("{before}{begin}\n\n{text}\n{END}{after}")).expect("write the page");
}
