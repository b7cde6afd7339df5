"""Writes the input of Sphinx: the documents that docs/README.md lists, the examples that they link to, and the reference."""

import posixpath
import re
import shutil
import sys
from itertools import groupby
from pathlib import Path

from . import reference, sources, tabs
from .header import ROOT
from .markdown import CODE, HEADING, LINK, blocks_of

CONTENTS = "docs/README.md"
# One pattern for the three, so that code inside a heading or a link gets no link of its own.
MARKUP = re.compile(rf"(?P<heading>^#+ [^\n]*)|{LINK.pattern}|(?P<code>{CODE.pattern})", re.MULTILINE)
# A name, or a call with its arguments.
NAME = re.compile(r"`(\w+)(?:\([^`]*\))?`")
# This type has the name of the packages for pkg-config, Python and Ruby.
AMBIGUOUS = "etcd_client"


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


def link_to(place: str, text: str, path: str) -> str:
    return f"[{text}]({posixpath.relpath(place, posixpath.dirname(path) or '.')})"


def linked_code(code: str, path: str, places: dict[str, str]) -> str:
    """A name of the header leads to the reference, and an example's path, from the top or from the document, to its source."""
    name = NAME.fullmatch(code)
    if name and name[1] in reference.entries() and name[1] != AMBIGUOUS:
        return link_to(resolve(reference.INDEX, reference.entries()[name[1]]), code, path)
    for file in (resolve(start, code.strip("`")) for start in ("", path)):
        if sources.is_program(file):
            return link_to(places.setdefault(file, sources.place_of(file)), code, path)
    return code


def page_of(path: str, places: dict[str, str], directory: Path) -> str:
    """Returns a document with its links adjusted, and copies its images. Adds the examples that it links to to `places`.

    A link to what the site lacks, such as a test or the notes for contributors, becomes text.
    """

    def replace(found: re.Match[str]) -> str:
        if found["heading"]:
            return found[0]
        if found["code"]:
            return linked_code(found[0], path, places)
        file, mark, anchor = found["target"].partition("#")
        other = sources.file_for(resolve(path, file))
        if not file or re.match(r"\w+:", file):
            return found[0]
        if found["image"]:
            (directory / other).parent.mkdir(parents=True, exist_ok=True)
            shutil.copyfile(ROOT / other, directory / other)
            return found[0]
        if sources.is_shown(other):
            places.setdefault(other, sources.place_of(other))
        if other not in places:
            return found["text"]
        return link_to(f"{places[other]}{mark}{anchor}", found["text"], path)

    text = tabs.with_tabs(sources.markdown_of(path), path)
    lines = text.split("\n")
    prose = {number for number, _ in blocks_of(text)[1]}
    parts = []
    # The text of a link can span lines.
    for is_prose, numbers in groupby(range(1, len(lines) + 1), lambda number: number in prose):
        part = "\n".join(lines[number - 1] for number in numbers)
        parts.append(MARKUP.sub(replace, part) if is_prose else part)
    return "\n".join(parts)


def navigation(paths: list[str], caption: str = "") -> str:
    options = [":hidden:", f":caption: {caption}"] if caption else [":hidden:"]
    return "\n".join(["", "```{toctree}", *options, "", *(f"/{path}" for path in paths), "```", ""])


def documents() -> dict[str, str]:
    """The documents of the menu, each with its path on the site."""
    return {"README.md": "index.md", CONTENTS: CONTENTS} | {path: path for paths in chapters().values() for path in paths}


def main() -> None:
    directory, listed = Path(sys.argv[1]), chapters()
    places = documents() | {"include/etcd_client.h": reference.INDEX}
    pages = reference.pages()
    pages[reference.INDEX] += navigation([path for path in pages if path != reference.INDEX])
    pages |= {place: page_of(path, places, directory) for path, place in documents().items()}
    # A list of examples links to further ones.
    while linked := [path for path, place in places.items() if place not in pages]:
        pages |= {places[path]: sources.OUTSIDE_THE_MENU + page_of(path, places, directory) for path in linked}
    pages["index.md"] += navigation([CONTENTS, reference.INDEX]) + "".join(navigation(paths, title) for title, paths in listed.items())
    for path, text in pages.items():
        (directory / path).parent.mkdir(parents=True, exist_ok=True)
        (directory / path).write_text(text)


if __name__ == "__main__":
    main()
