"""The header as Markdown for the site: a page for each section."""

import re
from functools import cache

from . import header
from .examples import example_of
from .sections import Section, by_section

INDEX = "reference/index.md"
# Code, a name of ours, or a character that Markdown would take for markup.
TOKEN = re.compile(r"`[^`]*`|\b(?:etcd|ETCD)_\w+|[\\*_<>\[\]]")


def markdown_of(text: str, targets: dict[str, str]) -> str:
    def replace(token: re.Match[str]) -> str:
        if token[0] in targets:
            return f"[`{token[0]}`]({targets[token[0]]})"
        return f"\\{token[0]}" if len(token[0]) == 1 else f"`{token[0].strip('`')}`"

    return TOKEN.sub(replace, text)


def description_of(blocks: list[str], targets: dict[str, str]) -> str:
    """Indented blocks are code."""
    return "\n\n".join(part if part.startswith("    ") else markdown_of(" ".join(part.split()), targets) for part in blocks)


def signature_of(member: header.Declaration) -> str:
    text = " ".join(member.text.replace("\\\n", "").split())
    if member.kind != "function" or len(text) <= 80:
        return text
    return text[: text.index("(") + 1] + ",".join(f"\n    {parameter}" for parameter in member.parameters) + ");"


def page_of(section: Section, members: list[header.Declaration], targets: dict[str, str]) -> str:
    purpose, code = example_of(section)
    parts = [f"# {section.title}", f"{section.does[0].upper()}{section.does[1:]}.", "## Example", purpose, f"```c\n{code}\n```"]
    for member in sorted(members, key=lambda member: (member.name != section.page, member.kind == "constant")):
        parts += [f"## {member.name}", f"```c\n{signature_of(member)}\n```", description_of(member.blocks, targets)]
    return "\n\n".join(parts) + "\n"


def index_of(sections: list[Section], targets: dict[str, str]) -> str:
    lines = ["# C reference", "", "| page | subject |", "|---|---|"]
    lines += [f"| [{section.title}]({section.page}.md) | {section.does} |" for section in sections]
    lines += ["", "## Rules for all calls", "", *(f"1. {markdown_of(rule, targets)}" for rule in header.rules())]
    return "\n".join(lines) + "\n"


@cache
def entries() -> dict[str, str]:
    """The entry of each name of the header: its page in the reference's folder, and its anchor."""
    belongs = by_section(header.declarations())
    return {member.name: f"{section.page}.md#{member.name.lower()}" for section, members in belongs.items() for member in members}


def pages() -> dict[str, str]:
    """The text of each page, by its path on the site."""
    belongs = by_section(header.declarations())
    targets = entries()
    texts = {f"reference/{section.page}.md": page_of(section, members, targets) for section, members in belongs.items()}
    return {INDEX: index_of(list(belongs), targets)} | texts
