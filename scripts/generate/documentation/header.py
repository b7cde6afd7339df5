"""What include/etcd_client.h declares, each declaration with its comment."""

import re
from dataclasses import dataclass
from pathlib import Path

ROOT = Path(__file__).resolve().parents[3]
HEADER = ROOT / "include" / "etcd_client.h"

DECLARATION = re.compile(r"/\*\*\n(?P<comment>.*?)\n \*/\n(?P<text>#define (?:\\\n|[^\n])*|[^;{]*;)", re.DOTALL)


@dataclass(frozen=True)
class Declaration:
    """A function, a constant, or a type (an object, a number or a callback), as it stands in the header."""

    kind: str
    name: str
    text: str
    comment: str

    @property
    def blocks(self) -> list[str]:
        """The paragraphs with their line breaks. A status that begins a sentence or a list on a new line also begins a paragraph."""
        return re.split(r"\n\n|(?:(?<=\.)|(?<= and:)|(?<= or:))\n(?=ETCD_(?:ERR|OK))", self.comment)

    @property
    def paragraphs(self) -> list[str]:
        return [" ".join(block.split()) for block in self.blocks]

    @property
    def value(self) -> str:
        return self.text.split(None, 2)[2]

    @property
    def result(self) -> str:
        """The type that a function gives, such as "const char *"."""
        return self.text[: self.text.index(self.name)].strip()

    @property
    def parameters(self) -> list[str]:
        inside = self.text[self.text.index("(", self.text.index(self.name)) + 1 : self.text.rindex(")")]
        return [" ".join(part.split()) for part in inside.split(",")]


def kind_and_name(text: str) -> tuple[str, str]:
    for kind, form in [
        ("constant", r"#define (ETCD_\w+)"),
        ("callback", r"typedef [\w ]+\(\*(\w+)\)"),
        ("object", r"typedef struct \w+ (\w+);"),
        ("number", r"typedef \w+ (\w+);"),
        ("function", r"[\w\s*]*?\b(etcd_\w+)\("),
    ]:
        found = re.match(form, text)
        if found:
            return kind, found[1]
    raise SystemExit(f"{HEADER}: what is this?\n{text}")


def without_stars(comment: str) -> str:
    return "\n".join(re.sub(r"^ \* ?", "", line) for line in comment.split("\n"))


def declaration_of(found: re.Match[str]) -> Declaration:
    """What a match of DECLARATION declares. Calls are shown as a program sees them: without ETCD_API and `struct`."""
    text = found["text"].strip()
    if not text.startswith("typedef struct"):
        text = re.sub(r"\bETCD_API\b|\bstruct (?=etcd_)", "", text).strip()
    return Declaration(*kind_and_name(text), text, without_stars(found["comment"]))


def declarations() -> list[Declaration]:
    """All that the header declares, in its order."""
    return [declaration_of(found) for found in DECLARATION.finditer(HEADER.read_text())]


def opening() -> str:
    """The comment in front of everything: the rules, the contents, the main functions, the example, memory and errors."""
    return without_stars(HEADER.read_text().removeprefix("/*\n").partition("\n */")[0])


def rules() -> list[str]:
    """The numbered rules of the opening."""
    text = opening().split("\nTen rules\n\n")[1].partition("\n\n")[0]
    return [" ".join(rule.split()) for rule in re.split(r"^ *\d+\. ", text, flags=re.MULTILINE)[1:]]


def version() -> str:
    return HEADER.read_text().partition('#define ETCD_CLIENT_VERSION "')[2].partition('"')[0]
