"""The environment variables by which a program that cannot be edited chooses how a layer behaves."""

from __future__ import annotations

import os

_WORDS = {"": None, **dict.fromkeys(("true", "t", "1", "yes", "on"), True), **dict.fromkeys(("false", "f", "0", "no", "off"), False)}


def choice(variable: str, refusal: type[Exception]) -> bool | None:
    """None if the variable is unset or empty. Raises `refusal` for a word that is neither true nor false."""
    word = os.environ.get(variable, "").strip().strip("'\"").lower()
    if word not in _WORDS:
        raise refusal(f"{variable} is {word!r}, but must be true or false")
    return _WORDS[word]
