"""The settings of each package, and the values with which its tests go through all of them."""

import re
import textwrap
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from . import irregular
from .irregular import GoField
from .table import NOTICE, TABLE, Row, rows


@dataclass(frozen=True)
class Kind:
    """What a `Kind` of the table is in each language."""

    python: str
    go: str
    go_method: str  # It belongs to `settingList`.
    cpp: str
    bad: str  # The library refuses it. The tests replace NUL and LONG.


KINDS = {
    "Flag": Kind("bool | str | None", "bool", "flag", "bool on = true", "perhaps"),
    "Duration": Kind("Seconds | str | None", "time.Duration", "duration", "duration time", "soon"),
    "Integer": Kind("int | str | None", "int64", "integer", "std::int64_t number", "many"),
    "Choice": Kind("str | int | None", "string", "text", "std::string_view text", "other"),
    "Text": Kind("str | int | None", "string", "text", "std::string_view text", "NUL"),
    "List": Kind("str | Iterable[str] | None", "[]string", "list", "std::string_view text", "NUL"),
    "Headers": Kind("str | Mapping[str, str] | None", "map[string]string", "headers", "std::string_view text", "upgrade: other"),
    "Secret": Kind("str | None", "string", "text", "std::string_view text", "NUL"),
    "Path": Kind("FilePath | None", "string", "text", "std::string_view path", "NUL"),
    "Prefix": Kind("str | int | None", "string", "text", "std::string_view prefix", "NUL"),
    "Bytes": Kind("Value | int | None", "string", "text", "std::string_view bytes", "LONG"),
    "Pem": Kind("Value | None", "[]byte", "bytes", "std::string_view pem", "nonsense"),
}
HIDDEN_KINDS = ("Secret", "Pem", "Headers")

PYTHON = '''\
# {notice}
"""The settings of a client."""

import logging
from collections.abc import {collections}
from typing import Literal, TypedDict

from ._arguments import FilePath, Seconds, Value
from .hook import Hook


class Settings(TypedDict, total=False):
    """The keyword arguments of a client. Each also takes text, as a file has it: "3s", "false". None keeps the default.

    A time that is a number counts seconds, and may be a timedelta.

{explanations}
    """

{annotations}


#: The kind of each plain setting, which decides how its value becomes text
KINDS = {{
{kinds}
}}

#: The settings that False turns off, each with what turns it on
OPTIONAL = {{
{accepts}
}}
'''

RUBY = """\
# {notice}
# frozen_string_literal: true

module EtcdClient
  module Config
    # The kind of each keyword, which decides how its value becomes text.
    SETTERS = {{
{kinds}
    }}.freeze

    # The name in the library of each keyword that has another.
    ALIASES = {{
{aliases}
    }}.freeze

    # The settings that false turns off, each with what turns it on.
    OPTIONAL = {{
{accepts}
    }}.freeze
  end
end
"""

GO = """\
// Code generated from {table} by `make generate`. DO NOT EDIT.

//go:build cgo

package etcd

import (
\t"context"
\t"net"
\t"time"
)

// Config is how to reach a cluster. What is left empty has the library's default. fmt and encoding/json leave out its
// secrets, but fmt cannot where it is an unexported field of another struct.
type Config struct {{
{fields}
}}

// The fields whose type and meaning are those of their setting.
func (config *Config) regularSettings(list *settingList) {{
{applied}
}}

func (config *Config) hideSecretFields() {{
{hidden}
}}

func (config *Config) dropPEMFields() {{
{dropped}
}}

// Each setting, and whether its value is a secret.
var settingRows = []settingRow{{
{rows}
}}
"""

CPP = """\
    /// {comment}
    config& {method}({parameter}) &
    {{
        return {setter}("{call}", "{name}", {text});
    }}
    config&& {method}({parameter}) && {{ return std::move({method}({argument})); }}
"""


def files() -> dict[str, str]:
    if unknown := {row.kind for row in rows()} - set(KINDS):
        raise SystemExit(f"The packages do not know the kind {unknown.pop()}. Add it to scripts/generate/settings/packages.py.")
    return {
        "bindings/python/libetcd_client/_settings.py": python(),
        "bindings/ruby/lib/etcd_client/settings.rb": ruby(),
        "bindings/go/etcd/config_fields.go": go(),
        "bindings/cpp/src/client/settings.inc": cpp(),
        "bindings/settings.tsv": examples(),
    }


def keywords() -> list[Row]:
    """Python and Ruby take the endpoints apart from the other settings."""
    return [row for row in rows() if row.name != "endpoints"]


def accepts() -> dict[str, str]:
    """What turns on each setting that can be off."""
    return {row.name: re.sub(r"(, or \w+ for none|;.*)$", "", row.accepts) for row in rows() if row.is_optional}


def python_hint(row: Row) -> str:
    hint = KINDS[row.kind].python
    if not row.is_optional or "int" in hint.split(" | "):
        return hint
    return hint.removesuffix(" | None") + " | Literal[False] | None"


def wrapped(text: str, first: str, others: str) -> str:
    return textwrap.fill(text, 128, initial_indent=first, subsequent_indent=others, break_on_hyphens=False)


def python() -> str:
    def entries(texts: Mapping[str, str]) -> str:
        return "\n".join(f'    "{name}": "{text}",' for name, text in texts.items())

    every = {row.name: (python_hint(row), row.summary) for row in keywords()} | irregular.PYTHON_OTHER_KEYWORDS
    width = max(map(len, every)) + 2
    annotations = "\n".join(f"    {name}: {hint}" for name, (hint, _) in every.items())
    return PYTHON.format(
        notice=NOTICE,
        collections=", ".join(name for name in ("Iterable", "Mapping") if name in annotations),
        explanations="\n".join(wrapped(text, f"    {name:{width}}", " " * (4 + width)) for name, (_, text) in every.items()),
        annotations=annotations,
        kinds=entries({row.name: row.kind.lower() for row in rows()}),
        accepts=entries(accepts()),
    )


def ruby() -> str:
    def entries(values: Mapping[str, str], form: str) -> str:
        return ",\n".join(f"      {name}: {form.format(value)}" for name, value in values.items())

    kinds = {row.name: row.kind.lower() for row in keywords()}
    return RUBY.format(
        notice=NOTICE,
        kinds=entries(kinds | {alias: kinds[name] for alias, name in irregular.RUBY_ALIASES.items()}, ":{}"),
        aliases=entries(irregular.RUBY_ALIASES, ":{}"),
        accepts=entries(accepts(), '"{}"'),
    )


def go() -> str:
    regular = [row for row in rows() if row.name not in irregular.GO_BY_HAND]
    fields = [field for row in rows() for field in go_fields(row)] + irregular.GO_OTHER_FIELDS
    return GO.format(
        table=TABLE,
        # With an empty line between the fields, gofmt aligns nothing.
        fields="\n\n".join(f"{go_comment(field.comment)}\n\t{field.name} {field.type}" for field in fields),
        applied=indented(f'list.{go_method(row)}("{row.name}", config.{irregular.go_name(row)})' for row in regular),
        hidden=indented(
            f"hide{row.kind}(&config.{irregular.go_name(row)})" for row in regular if row.kind in HIDDEN_KINDS and row.kind != "Pem"
        ),
        dropped=indented(f"config.{irregular.go_name(row)} = nil" for row in regular if row.kind == "Pem"),
        rows=indented(f'{{"{row.name}", {str(row.kind in HIDDEN_KINDS).lower()}}},' for row in rows()),
    )


def go_fields(row: Row) -> list[GoField]:
    if row.name in irregular.GO_BY_HAND:
        return [GoField(field.name, field.type, field.comment or row.summary) for field in irregular.GO_BY_HAND[row.name]]
    comment = f"It turns this off: {row.help}" if go_method(row) == "off" else row.summary
    return [GoField(irregular.go_name(row), KINDS[row.kind].go, irregular.GO_COMMENTS.get(row.name, comment))]


def go_method(row: Row) -> str:
    return "off" if (row.kind, row.default) == ("Flag", "true") else KINDS[row.kind].go_method


def go_comment(text: str) -> str:
    return "\n\t//\n".join(wrapped(paragraph, "\t// ", "\t// ") for paragraph in text.split("\n"))


def indented(lines: Iterable[str]) -> str:
    return "\n".join(f"\t{line}" for line in lines)


def cpp() -> str:
    methods = [cpp_method(row) for row in rows() if row.name not in irregular.CPP_BY_HAND]
    return "\n".join([f"    // {NOTICE}\n", *methods])


def cpp_method(row: Row) -> str:
    parameter = KINDS[row.kind].cpp
    argument = parameter.partition(" = ")[0].split()[-1]
    texts = {"Flag": 'on ? "true" : "false"', "Duration": 'std::to_string(time.milliseconds()) + "ms"', "Integer": "std::to_string(number)"}
    return CPP.format(
        comment=wrapped(row.summary, " " * 8, "    /// ").lstrip(),
        method=irregular.CPP_NAMES.get(row.name, row.name),
        setter="set_nonempty" if row.kind in ("Path", "Pem") or row.name == "receipts" else "set_as",
        parameter=parameter,
        argument=argument,
        call=row.c_setter or "etcd_config_set",
        name=row.name,
        text=texts.get(row.kind, argument),
    )


def examples() -> str:
    """The fifth column is the line of a description. It is "-" for TLS, whose values the tests have to make."""
    lines = [
        f"# {NOTICE}",
        "# For the packages' tests: name, kind, a good value, a bad value, and how the good one is described.",
    ]
    for row in rows():
        shown = {"Secret": "***", "Headers": f"{row.example.partition(':')[0]}: ***"}.get(row.kind, row.example)
        described = "-" if row.subject == "TLS" else f"{row.name} = {shown}"
        lines.append("\t".join([row.name, row.kind, row.example or "-", KINDS[row.kind].bad, described]))
    return "\n".join(lines) + "\n"
