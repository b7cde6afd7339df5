"""Checks the HTML of the site: a function's name leads to its entry in the reference, and a link to an example leads to its source."""

import html
import re
import sys
from collections.abc import Iterator
from functools import cache
from pathlib import Path

from . import header, markdown, site, sources, tabs
from .header import ROOT

LINK = re.compile(r'<a [^>]*href="(?P<file>[^"#]*)#?(?P<anchor>[^"]*)"[^>]*>(?P<inside>.*?)</a>', re.DOTALL)
HEADING = re.compile(r"<h\d>.*?</h\d>", re.DOTALL)
CODE = re.compile(r"<code[^>]*>(.*?)</code>", re.DOTALL)
ENTRY = re.compile(r'<section id="([^"]+)">\s*(?:<span[^>]*></span>)*<h2>(\w+)<')


def text_of(markup: str) -> str:
    return html.unescape(re.sub(r"<[^>]*>", "", markup))


@cache
def article_of(page: Path) -> str:
    """A page without its menus. Empty if there is no such page."""
    return page.read_text(encoding="utf-8").partition("<article")[2].partition("</article>")[0] if page.is_file() else ""


def check_names(page: Path, functions: set[str]) -> Iterator[str]:
    article = HEADING.sub("", article_of(page))
    for code in CODE.findall(LINK.sub("", article)):
        if text_of(code) in functions:
            yield f"{text_of(code)} is no link."
    for link in LINK.finditer(article):
        name = text_of(link["inside"])
        # A document may also link a name to another document.
        is_entry = name in functions and "reference/" in link["file"] and link["anchor"]
        if is_entry and (link["anchor"], name) not in ENTRY.findall(article_of((page.parent / link["file"]).resolve())):
            yield f"the link of {name} misses its entry: {link['file']}#{link['anchor']}."


def check_examples(path: str, page: Path) -> Iterator[str]:
    # A tab has its program in the page itself.
    _, prose = markdown.blocks_of(tabs.with_tabs((ROOT / path).read_text(encoding="utf-8"), path))
    reached = {(page.parent / link["file"]).resolve() for link in LINK.finditer(article_of(page))}
    for link in markdown.links_of(prose):
        file = site.resolve(path, link.target.partition("#")[0])
        if not sources.is_in_examples(file) or file.endswith(".md") or not (ROOT / file).is_file():
            continue
        source = (ROOT / file).read_text(encoding="utf-8").strip()
        if not any(source in text_of(article_of(other)) for other in reached if other.name == f"{Path(file).name}.html"):
            yield f"no link leads to the source of {file}."


def main() -> None:
    folder = Path(sys.argv[1]).resolve()
    functions = {declaration.name for declaration in header.declarations() if declaration.kind == "function"}
    complaints = []
    for path, place in site.documents().items():
        page = (folder / place).with_suffix(".html")
        found = [*check_names(page, functions), *check_examples(path, page)] if article_of(page) else ["it has no article."]
        complaints += [f"{page}: {complaint}" for complaint in dict.fromkeys(found)]
    sys.exit("\n".join(complaints) or None)


if __name__ == "__main__":
    main()
