"""Markdown as GitHub reads it: the lines of code blocks, headings with their anchors, and links."""

import re
from dataclasses import dataclass

FENCE = re.compile(r"^(?P<indent> *)```(?P<tag>[^`]*)$")
HEADING = re.compile(r"^#{1,6} +(.*?) *#*$")
# Neither the ] of an array nor code in backquotes begins a link.
LINK = re.compile(r"(?P<image>!?)\[(?P<text>(?:`[^`]*`|[^\]`])*)\]\((?P<target>[^()\s]+)\)")
CODE = re.compile(r"`[^`]*`")


@dataclass(frozen=True)
class Block:
    """A fenced block of code: the line of its fence, its tag, its text, and the comments in front of it."""

    line: int
    tag: str
    text: str
    comment: str
    # The line at which it ends.
    end: int


@dataclass(frozen=True)
class Link:
    line: int
    text: str
    target: str


def blocks_of(text):
    """The fenced blocks, and the other lines, each with its number."""
    blocks, prose, comment = [], [], []
    lines = enumerate(text.split("\n"), 1)
    for number, line in lines:
        fence = FENCE.match(line)
        if fence:
            inside = []
            for _, code in lines:
                if code.strip() == "```":
                    break
                inside.append(code.removeprefix(fence["indent"]))
            end = number + len(inside) + 1
            blocks.append(Block(number, fence["tag"].strip(), "\n".join(inside), "\n".join(comment), end))
            comment = []
        elif line.lstrip().startswith("<!--"):
            inside = [line.strip().removeprefix("<!--")]
            while "-->" not in line:
                _, line = next(lines)
                inside.append(line)
            comment += "\n".join(inside).replace("-->", "").strip().split("\n")
        else:
            prose.append((number, line))
            if line.strip():
                comment = []
    return blocks, prose


def anchor_of(heading):
    """What GitHub makes of a heading."""
    text = LINK.sub(lambda link: link["text"], heading).replace("`", "").lower()
    return re.sub(r"[^\w\- ]", "", text).replace(" ", "-")


def headings_of(prose):
    """Each heading's line and its anchor; a second one of the same name gets the suffix -1."""
    seen, result = {}, []
    for number, line in prose:
        heading = HEADING.match(line)
        if heading:
            anchor = anchor_of(heading[1])
            count = seen.get(anchor, 0)
            seen[anchor] = count + 1
            result.append((number, anchor if count == 0 else f"{anchor}-{count}"))
    return result


def links_of(prose):
    for number, line in prose:
        for link in LINK.finditer(CODE.sub(lambda code: "x" * len(code[0]), line)):
            yield Link(number, link["text"], link["target"])


def indented_code_of(prose):
    """The numbers of lines that are code by their indentation alone, which has no tag."""
    previous_number, previous, in_list = 0, "", False
    for number, line in prose:
        starts = number != previous_number + 1 or not previous.strip()
        if re.match(r"^ {0,3}([-*+]|\d+\.) ", line):
            in_list = True
        elif line.strip() and not line.startswith(" "):
            in_list = False
        if starts and not in_list and line.startswith("    ") and line.strip():
            yield number
        previous_number, previous = number, line
