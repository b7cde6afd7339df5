"""What each setting must make of the texts that files ordinarily have, for the tests in C and in each package."""

from .table import Row

UNCHANGED = "-"
# These stand for the words that are no value of the setting itself.
FALSE = ("false", "off", "none")
NUMBER = "7"

# The part of the refusal that has the cure, where that is not the row's `accepts`.
CURES = {"endpoints": "host:port", "proxy": "https://host:port", "headers": "NAME: VALUE"}
# A number is a path or PEM text like any other, and fails as one.
NUMBER_REFUSALS = {
    "ca_file": "cannot read",
    "cert_file": "cannot read",
    "key_file": "cert_file",
    "ca_pem": "BEGIN CERTIFICATE",
    "cert_pem": "BEGIN CERTIFICATE",
    "key_pem": "cert_pem",
    "server_name": "DNS name",
}
EMPTY = {"endpoints": "!leave it out", "proxy": "proxy = none", "keys_prefix": "keys_prefix = /"}


def cases(row: Row) -> list[str]:
    """Each is TEXT|RESULT. A default that the table gives in prose has no text."""
    default = row.default.partition(", ")[0]
    texts = dict.fromkeys(["", "true", "yes", "false", "off", NUMBER, *([] if " " in default else [default])])
    return [f"{text}|{result(row, text)}" for text in texts]


def result(row: Row, text: str) -> str:
    if not text or (row.is_optional and text in FALSE):
        return EMPTY.get(row.name, UNCHANGED)
    if row.kind == "Flag" and text != NUMBER:
        return f"{row.name} = {'false' if text in FALSE else 'true'}"
    if text == row.default and text not in FALSE:
        return f"endpoints = {text}" if row.name == "endpoints" else UNCHANGED
    if text == NUMBER and row.name in NUMBER_REFUSALS:
        return f"!{NUMBER_REFUSALS[row.name]}"
    if shown := literally(row, text):
        return f"{row.name} = {shown}"
    return f"!{CURES.get(row.name, row.accepts)}"


def literally(row: Row, text: str) -> str:
    """How a description shows a text that is taken as it is. It is empty if the setting refuses the text."""
    is_name = row.kind == "Bytes" or row.name in ("username", "server_name")
    takes_number = row.kind == "Integer" or row.name == "cluster_id"
    if is_name or (takes_number and text == NUMBER):
        return text
    return {"Secret": "***", "Prefix": f"/{text}"}.get(row.kind, "")
