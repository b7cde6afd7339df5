#!/usr/bin/env python3
"""Writes the figures of docs/performance.md, which are excerpts of the tables in benches/README.md. It measures nothing.

With --check, it writes nothing, and fails if the page is outdated.
"""
import re
import sys
from pathlib import Path
from typing import NamedTuple

ROOT = Path(__file__).resolve().parents[2]
FULL_PAGE, SHORT_PAGE = ROOT / "benches/README.md", ROOT / "docs/performance.md"
PART = re.compile(r"(?P<begin><!-- figures: (?P<name>.*?) -->)(?P<text>.*?)(?P<end><!-- end of figures -->)", re.DOTALL)
# A part names its commit in this sentence if it was not measured together with the others.
APART = "Unlike the rest of the page, this is from commit"


class Excerpt(NamedTuple):
    """Patterns for the start of a table's first heading, of its other headings to keep, and of its rows to keep."""

    table: str = ""
    columns: str = ""
    rows: str = ""


LANGUAGE_ROWS = "v2 keys-(get 100 B$|list 50000)|v3 (get|range 1000|watch 300)"
# Choose rows so that those in which another client wins stay on the page.
EXCERPTS = {
    "cluster": [Excerpt(columns="1 |64 |256 ", rows="get|put|ours, default|ours, batch_writes$")],
    "contention": [Excerpt(columns="(?!proposals)")],
    "breadth": [
        Excerpt("times C", "C in|Go$|Python|Ruby", LANGUAGE_ROWS),
        Excerpt("times the best", "Go$|Python", LANGUAGE_ROWS),
    ],
    "recovery of watchers": [Excerpt(rows="the member is (killed|stopped$|isolated|cut off)|rolling restart")],
    "kv-watches": [Excerpt(columns="client|ready|last event|peak", rows="10,000|a mirror")],
    "handover": [Excerpt()],
    "options": [Excerpt(rows="put with receipts, (1|64) ")],
    "keys API": [
        Excerpt("ratio of calls", rows="geometric mean"),
        Excerpt("call$", "per second|.*closest peer|over v3", "(local get|get|put) of 100 bytes"),
        Excerpt("calls or events"),
    ],
    "size": [Excerpt(rows="the shared library")],
}


def cut(table: str, excerpt: Excerpt) -> str | None:
    """Returns None for another table than the excerpt's. A row that has no figure in the last chosen column is left out."""
    heads, rule, *rows = ([cell.strip() for cell in line.split("|")[1:-1]] for line in table.splitlines())
    if not re.match(excerpt.table, heads[0]):
        return None
    places = [place for place, head in enumerate(heads) if place == 0 or re.match(excerpt.columns, head)]
    rows = [row for row in rows if re.match(excerpt.rows, row[0]) and row[places[-1]]]
    if not rows or places == [0]:
        return None
    return "\n".join(f"| {' | '.join(row[place] for place in places)} |" for row in (heads, rule, *rows))


def shorten(name: str, part: str) -> str:
    """Keeps a part's headline, the excerpts of its tables, and its commit. A part without a table stays whole."""
    blocks = part.strip().split("\n\n")
    tables = [block for block in blocks if block.startswith("|")]
    if not tables:
        return part
    excerpts: list[str] = []
    for wanted in EXCERPTS[name]:
        found = [excerpt for table in tables if (excerpt := cut(table, wanted))]
        if not found:
            raise SystemExit(f"No table of '{name}' in {FULL_PAGE} fits {wanted}. Change EXCERPTS in {__file__}.")
        excerpts += found
    headlines = [block for block in blocks if "**" in block and block not in tables]
    origin = [block for block in blocks if APART in block][:1]
    return "\n\n".join(["", *headlines, *excerpts, *origin, ""])


def compose() -> str:
    parts = {part["name"]: part["text"] for part in PART.finditer(FULL_PAGE.read_text(encoding="utf-8"))}
    page = SHORT_PAGE.read_text(encoding="utf-8")
    return PART.sub(lambda part: part["begin"] + shorten(part["name"], parts[part["name"]]) + part["end"], page)


def write() -> None:
    SHORT_PAGE.write_text(compose(), encoding="utf-8")


if __name__ == "__main__":
    if not sys.argv[1:]:
        write()
    elif sys.argv[1:] != ["--check"]:
        sys.exit(__doc__)
    elif compose() != SHORT_PAGE.read_text(encoding="utf-8"):
        sys.exit(f"The figures of {SHORT_PAGE} differ from those of {FULL_PAGE}.")
