"""Arguments that protect a write. A variable that happens to be None must not take that protection away."""

from typing import Any


class _Omitted:
    def __repr__(self) -> str:
        return "<omitted>"


#: The default of a guard, which tells it from a None that was passed
OMITTED: Any = _Omitted()

#: For each guard, what to do in place of passing None
GUARDS = {
    "lock": "pass the lock, or leave the argument out",
    "lease": "pass the lease, or leave the argument out",
    "prev_revision": "the revision of a missing key is 0",
    "prev_value": "to set only a missing key, pass prev_exist=False",
}


def guard(name: str, value: Any) -> Any:
    """Returns the value of an option, or None if it was omitted. Raises TypeError if None takes the place of a guard."""
    if value is None and name in GUARDS:
        raise TypeError(f"{name}: is None, which would leave the write unprotected; {GUARDS[name]}")
    return None if value is OMITTED else value
