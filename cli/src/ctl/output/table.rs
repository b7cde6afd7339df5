//! Rows, in a frame for `-w table` and with commas for `-w simple`.

use std::io::{self, Write};

use textwrap::core::display_width;

use super::Format;
use crate::output::Out;

/// Prints nothing in the other formats.
pub fn write(out: &mut Out, format: Format, titles: &[&str], rows: &[Vec<String>]) -> io::Result<()> {
    match format {
        Format::Simple => rows.iter().try_for_each(|row| writeln!(out, "{}", row.join(", "))),
        Format::Table => write_framed(out, titles, rows),
        _ => Ok(()),
    }
}

fn write_framed(out: &mut Out, titles: &[&str], rows: &[Vec<String>]) -> io::Result<()> {
    let mut widths: Vec<usize> = titles.iter().map(|title| title.len()).collect();
    for row in rows {
        for (width, cell) in widths.iter_mut().zip(row) {
            *width = display_width(cell).max(*width);
        }
    }
    let dashes: Vec<String> = widths.iter().map(|width| "-".repeat(width + 2)).collect();
    let rule = format!("+{}+", dashes.join("+"));
    writeln!(out, "{rule}")?;
    // A width in a format string is limited to 65,535, which a value can exceed.
    for (title, width) in titles.iter().zip(&widths) {
        let padding = width - title.len();
        write!(out, "| {}{title}{} ", " ".repeat(padding / 2), " ".repeat(padding.div_ceil(2)))?;
    }
    writeln!(out, "|\n{rule}")?;
    for row in rows {
        for (cell, width) in row.iter().zip(&widths) {
            write!(out, "| {}{cell} ", " ".repeat(width - display_width(cell)))?;
        }
        writeln!(out, "|")?;
    }
    writeln!(out, "{rule}")
}
