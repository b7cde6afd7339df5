"""The documents that are checked, and their code blocks."""

import re
import sys
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
sys.path.insert(0, str(ROOT / "scripts/generate"))

from documentation import markdown  # noqa: E402

PATTERNS = ["*.md", "docs/**/*.md", "examples-c/README.md", "bindings/**/README.md", "cli/README.md", "tests/**/README.md"]


@dataclass(frozen=True)
class Block:
    """A code block, with what the comment in front of it says: from, given, needs, peer."""

    file: str
    line: int
    tag: str
    text: str
    marks: dict
    # The output that the document shows for it, if it does.
    output: str | None

    @property
    def place(self):
        return f"{self.file}:{self.line}"


def all_of_them():
    return sorted({path.relative_to(ROOT).as_posix() for pattern in PATTERNS for path in ROOT.glob(pattern)})


def read(file):
    return markdown.blocks_of((ROOT / file).read_text())


def marks_of(comment):
    """`key: value` in each line; the value of `given` goes on to the end of the comment."""
    marks, key = {}, None
    for line in comment.split("\n"):
        found = key != "given" and re.match(r"\s*(from|given|needs|peer): ?(.*)", line)
        if found:
            key = found[1]
            marks[key] = found[2].strip()
        elif key == "given":
            marks[key] += "\n" + line
    return marks


def blocks_of(file):
    blocks, _ = read(file)
    for position, block in enumerate(blocks):
        behind = blocks[position + 1] if position + 1 < len(blocks) else None
        # A sentence such as "It prints:" may stand between a program and its output.
        output = behind.text if behind and behind.tag == "text" and behind.line - block.end <= 4 else None
        yield Block(file, block.line, block.tag, block.text, marks_of(block.comment), output)


def check_indented(file):
    """Code that is only indented would be passed over."""
    _, prose = read(file)
    for number in markdown.indented_code_of(prose):
        yield f"{file}:{number}: an indented code block: fence it, with the name of its language."


def check_index():
    """docs/README.md names every page of the manual."""
    _, prose = read("docs/README.md")
    listed = {link.target.partition("#")[0] for link in markdown.links_of(prose)}
    for file in all_of_them():
        name = file.removeprefix("docs/")
        if file.startswith("docs/") and not name.startswith(("README.md", "SECURITY.md", "contributing/")) and name not in listed:
            yield f"docs/README.md does not list {file}."
