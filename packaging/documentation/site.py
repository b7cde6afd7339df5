"""Writes the input of Sphinx: the documents that docs/README.md lists, and the reference."""

import posixpath
import re
import shutil
import sys
from itertools import groupby
from pathlib import Path

from . import reference, tabs
from .header import ROOT
from .markdown import HEADING, LINK, blocks_of

CONTENTS = "docs/README.md"


def resolve(path: str, target: str) -> str:
    """Where a link of the document at `path` leads, from the top of the source tree."""
    return posixpath.normpath(posixpath.join(posixpath.dirname(path), target))


def chapters() -> dict[str, list[str]]:
    """The headings of the contents, each with the documents in the first column of its tables."""
    found: dict[str, list[str]] = {}
    title = ""
    for line in (ROOT / CONTENTS).read_text().splitlines():
        if heading := HEADING.match(line):
            title = heading[1]
        elif line.startswith("| [") and (link := LINK.match(line, 2)) and link["target"].endswith(".md"):
            found.setdefault(title, []).append(resolve(CONTENTS, link["target"]))
    return found


def page_of(path: str, places: dict[str, str], directory: Path) -> str:
    """Returns a document with its links adjusted, and copies its images. A link to what the site lacks becomes text."""

    def replace(link: re.Match[str]) -> str:
        file, mark, anchor = link["target"].partition("#")
        other = resolve(path, file)
        if not file or re.match(r"\w+:", file):
            return link[0]
        if link["image"]:
            (directory / other).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(ROOT / other, directory / other)
            return link[0]
        if other not in places:
            return link["text"]
        return f"[{link['text']}]({posixpath.relpath(places[other], posixpath.dirname(path) or '.')}{mark}{anchor})"

    text = tabs.with_tabs((ROOT / path).read_text(), path)
    lines = text.split("\n")
    prose = {number for number, _ in blocks_of(text)[1]}
    parts = []
    # The text of a link can span lines.
    for is_prose, numbers in groupby(range(1, len(lines) + 1), lambda number: number in prose):
        part = "\n".join(lines[number - 1] for number in numbers)
        parts.append(LINK.sub(replace, part) if is_prose else part)
    return "\n".join(parts)


def navigation(paths: list[str], caption: str = "") -> str:
    options = [":hidden:", f":caption: {caption}"] if caption else [":hidden:"]
    return "\n".join(["", "```{toctree}", *options, "", *(f"/{path}" for path in paths), "```", ""])


def main() -> None:
    directory, listed = Path(sys.argv[1]), chapters()
    documents = {"README.md": "index.md", CONTENTS: CONTENTS} | {path: path for paths in listed.values() for path in paths}
    places = documents | {"include/etcd_client.h": reference.INDEX}
    pages = reference.pages()
    pages[reference.INDEX] += navigation([path for path in pages if path != reference.INDEX])
    pages |= {place: page_of(path, places, directory) for path, place in documents.items()}
    pages["index.md"] += navigation([CONTENTS, reference.INDEX]) + "".join(navigation(paths, title) for title, paths in listed.items())
    for path, text in pages.items():
        (directory / path).parent.mkdir(parents=True, exist_ok=True)
        (directory / path).write_text(text)


if __name__ == "__main__":
    main()
