"""The methods of protobuf's messages and enumerations that programs call on etcd's."""


class Message:
    """As in protobuf, a part that is absent reads as an empty one."""

    def HasField(self, field_name: str) -> bool:
        """Whether a part, such as "prev_kv", is present."""
        if field_name not in vars(self):
            raise ValueError(f"{type(self).__name__} has no field {field_name!r}")
        part = getattr(self, field_name)
        return bool(part != type(part)())


class Enumeration:
    """Names for the numbers from 0 on."""

    def __init__(self, *names: str) -> None:
        self._numbers = {name: number for number, name in enumerate(names)}
        vars(self).update(self._numbers)

    def Name(self, number: int) -> str:
        if number not in self.values():
            raise ValueError(f"{number!r} is not one of {self.values()}")
        return self.keys()[number]

    def Value(self, name: str) -> int:
        if name not in self._numbers:
            raise ValueError(f"{name!r} is not one of {self.keys()}")
        return self._numbers[name]

    def keys(self) -> list[str]:
        return list(self._numbers)

    def values(self) -> list[int]:
        return list(self._numbers.values())

    def items(self) -> list[tuple[str, int]]:
        return list(self._numbers.items())
