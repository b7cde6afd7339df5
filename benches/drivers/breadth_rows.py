"""The rows of benches/drivers/breadth: a feature and an input each."""
import random
from typing import NamedTuple

import tiny

# These read the keys below a directory or prefix. The others work on one key.
ON_MANY_KEYS = ("keys-list", "keys-watch", "range", "scan", "watch", "mirror", "lookup")
# These answer with no value.
WITHOUT_RESULT = ("put", "txn", "lease", "lock")
LARGE = 1_000_000  # bytes of a value

TEXTS = {"plain": "v", "JSON": '{"name":"web-1","port":8080,"on":true},\n', "Chinese": "設定"}


class Row(NamedTuple):
    protocol: int
    operation: str
    keys: int = 1
    size: int = 100  # of a value, in bytes
    content: str = "plain"  # one of TEXTS, or binary
    key_size: int = 0  # in bytes; 0 is a short key
    has_ttl: bool = False
    is_live: bool = False  # the keys are written one by one while the client watches

    def title(self) -> str:
        size = f"{self.size / LARGE:.2g} MB" if self.size > LARGE / 2 else f"{self.size} B"
        words = [f"v{self.protocol} {self.operation}"]
        if self.keys > 1:
            words.append(f"{self.keys} x")
        if self.operation not in ("lease", "lock"):
            words.append(size)
        if self.content != "plain":
            words.append(self.content)
        if self.key_size:
            words.append("long key")
        if self.has_ttl:
            words.append("TTL")
        if self.is_live:
            words.append("live")
        return " ".join(words)

    def key(self, number: int) -> str:
        """Returns the key, directory or prefix of the row with this number."""
        key = f"/row{number}" + "ключ" * (self.key_size // 8)
        return f"{key}/" if self.operation in ON_MANY_KEYS and not self.operation.startswith("keys-") else key

    def value(self, seed: int) -> bytes:
        generator = random.Random(seed)
        if self.content == "binary":
            return generator.randbytes(self.size)
        text = TEXTS[self.content]
        characters = list(text * (self.size // len(text.encode())))
        if seed:
            generator.shuffle(characters)
        return "".join(characters).encode()

    def repeats(self) -> int:
        """Returns how often a client does the job in one turn."""
        # etcd sends past events from a timer of 100 ms, so more watches would mostly wait.
        if tiny.IS_ON or self.has_ttl or self.operation.endswith("watch"):
            return 1
        if self.operation == "lookup":
            return 50_000 // self.keys + 1
        return max(min(4 * LARGE // (self.keys * self.size), 10_000 // self.keys, 20 if self.operation == "mirror" else 200), 1)


def of_keys_api(protocol: int) -> list[Row]:
    # A value of v2 is text.
    contents = ["JSON", "Chinese", "binary"] if protocol == 3 else ["JSON", "Chinese"]
    rows = []
    for operation in ("keys-get", "keys-set"):
        rows += [Row(protocol, operation), Row(protocol, operation, key_size=1200)]
        rows += [Row(protocol, operation, size=LARGE, content=content) for content in contents]
    return [
        *rows,
        Row(protocol, "keys-queue"),
        Row(protocol, "keys-queue", size=LARGE),
        Row(protocol, "keys-list", keys=10),
        Row(protocol, "keys-list", keys=50_000),
        Row(protocol, "keys-list", keys=5000, has_ttl=True),
        Row(protocol, "keys-list", keys=20, size=LARGE),
        # v2 keeps 1000 events.
        Row(protocol, "keys-watch", keys=5000 if protocol == 3 else 900),
        Row(protocol, "keys-watch", keys=20, size=LARGE),
    ]


def of_v3_api() -> list[Row]:
    rows = []
    for operation in ("get", "put", "update"):
        rows += [Row(3, operation), Row(3, operation, size=LARGE, content="binary")]
    rows += [Row(3, "txn", keys=100), Row(3, "txn", size=LARGE), Row(3, "lease"), Row(3, "lock")]
    for operation in ("range", "scan", "mirror"):
        rows += [Row(3, operation, keys=keys) for keys in (10, 1000, 50_000)]
        rows.append(Row(3, operation, keys=20, size=LARGE))
    rows += [Row(3, "lookup", keys=keys) for keys in (1000, 50_000)]
    rows += [Row(3, "watch", keys=keys) for keys in (5000, 50_000)]
    return [*rows, Row(3, "watch", keys=20, size=LARGE), Row(3, "watch", keys=300, is_live=True)]


def varied(row: Row, seed: int) -> Row:
    """Seed 0 keeps the row. Any other makes it up to a third smaller, which keeps it within etcd's limits."""
    generator = random.Random(f"{seed} {row.title()}")

    def vary(number: int) -> int:
        return generator.randint(number - number // 3, number) if seed else number

    keys = tiny.choose(vary(row.keys), min(row.keys, 2))
    size = tiny.choose(vary(row.size), 100)
    return row._replace(keys=keys, size=size, key_size=vary(row.key_size))


ROWS = [*of_keys_api(2), *of_keys_api(3), *of_v3_api()]
