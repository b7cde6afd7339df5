"""The end of a `with` block around something that is held in etcd."""

from __future__ import annotations

from contextlib import nullcontext, suppress
from typing import ContextManager

from .errors import Error


def unless_failed(exception: object) -> ContextManager[None]:
    """Lets an error of the cleanup through only if the block has none, so that it never replaces Ctrl-C or a cancellation."""
    return nullcontext() if exception is None else suppress(Error)
