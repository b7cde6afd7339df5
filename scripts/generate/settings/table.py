"""Reads the library's table of settings as text, so that the generators need no compiler."""

import re
from dataclasses import dataclass, fields
from functools import cache

from documentation.header import ROOT, declarations

TABLE = "src/client/settings/table.rs"
NOTICE = f"Generated from {TABLE} by `make generate`. Do not edit."


@dataclass(frozen=True)
class Row:
    """The fields of `Row` in the table that are text."""

    name: str
    subject: str
    kind: str
    help: str
    accepts: str
    default: str
    example: str
    variables: str

    @property
    def summary(self) -> str:
        return f"{self.help} Default: {self.default}."

    @property
    def is_optional(self) -> bool:
        """Whether a word for false turns it off."""
        return self.name in switches()

    @property
    def c_setter(self) -> str:
        """The C function that is named after the setting. It is empty if there is only etcd_config_set."""
        names = (f"etcd_config_{form}" for form in (f"set_{self.name}", f"set_{self.name}_ms", f"add_{self.name}"))
        return next((name for name in names if name in c_functions()), "")


def source(path: str) -> str:
    return (ROOT / path).read_text(encoding="utf-8")


@cache
def c_functions() -> set[str]:
    return {one.name for one in declarations() if one.kind == "function"}


@cache
def rows() -> list[Row]:
    blocks = re.findall(r"^    Row \{\n(.*?)^    \},", source(TABLE), re.MULTILINE | re.DOTALL)
    if not blocks or len(blocks) != len(re.findall(r"(?<!struct )(?<!impl )\bRow \{", source(TABLE))):
        raise SystemExit(f"{TABLE}: a row must begin with a line of '    Row {{', and end with one of '    }},'.")
    return [Row(*(value_of(field.name, block) for field in fields(Row))) for block in blocks]


def value_of(field: str, block: str) -> str:
    found = re.search(rf'^ +{field}: (?:"([^"\\]*)"|Kind::(\w+)),$', block, re.MULTILINE)
    if not found:
        raise SystemExit(f"{TABLE}: this row needs its '{field}' on one line, without a backslash:\n{block}")
    return found[2] or found[1]


@cache
def switches() -> list[str]:
    """The settings that turn something on by having a value."""
    found = re.search(r"const SWITCHES: .*? = \[(.*?)\];", source("src/client/settings/meaning.rs"), re.DOTALL)
    if not found:
        raise SystemExit("src/client/settings/meaning.rs has no SWITCHES, which the packages need.")
    return re.findall(r'"(\w+)"', found[1])


def words(truth: str) -> list[str]:
    """The words for "TRUE" or for "FALSE"."""
    found = re.search(rf"const {truth}_WORDS: .*? = \[(.*?)\];", source("src/common/text.rs"), re.DOTALL)
    if not found:
        raise SystemExit(f"src/common/text.rs has no {truth}_WORDS, which the packages need.")
    return re.findall(r'"(\w+)"', found[1])
