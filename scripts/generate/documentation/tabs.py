"""The examples of docs/examples: a page has an excerpt and a line of links, and the site has a tab for each language."""

import posixpath
import re

from .header import ROOT

FOLDER = "docs/examples"
# The label of each tab and the suffix of its file, which is also a name of the language for Pygments.
LANGUAGES = {"C": "c", "C++": "cpp", "Python": "py", "Go": "go", "Ruby": "rb"}
EXCERPT = re.compile(rf"^<!-- from: {FOLDER}/(?P<name>[\w-]+)/main\.(?P<suffix>\w+) -->\n```\w+\n(?s:.*?)^```\n\n?", re.MULTILINE)


def links_of(name: str, page: str) -> str:
    """The lines that follow the excerpt of an example in the document `page`."""
    folder = posixpath.relpath(f"{FOLDER}/{name}", posixpath.dirname(page))
    links = [f"[{label}]({folder}/main.{suffix})" for label, suffix in LANGUAGES.items()]
    return f"The complete program: {', '.join(links[:2])},\n{', '.join(links[2:])}.\n"


def tabs_of(name: str) -> str:
    folder = ROOT / FOLDER / name
    programs = {suffix: (folder / f"main.{suffix}").read_text() for suffix in LANGUAGES.values()}
    tabs = [f"````{{tab}} {label}\n```{suffix}\n{programs[suffix]}```\n````\n" for label, suffix in LANGUAGES.items()]
    return "\n".join([*tabs, f"It prints:\n\n```text\n{(folder / 'output.txt').read_text()}```\n"])


def excerpts_for_tabs(text: str) -> list[re.Match[str]]:
    """A page that shows an example in several languages, as the README does, keeps those excerpts and needs no tabs."""
    excerpts = list(EXCERPT.finditer(text))
    return [one for one in excerpts if all(other["suffix"] == one["suffix"] for other in excerpts if other["name"] == one["name"])]


def with_tabs(text: str, page: str) -> str:
    """Replaces each excerpt of an example, and its links, by the complete programs."""
    for excerpt in excerpts_for_tabs(text):
        text = text.replace(excerpt[0] + links_of(excerpt["name"], page), tabs_of(excerpt["name"]))
    return text
