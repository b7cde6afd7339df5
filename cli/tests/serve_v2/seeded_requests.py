"""Seeded requests for /v2/keys. They have the indexes and in-order names of real v2."""

import random
from dataclasses import dataclass, field
from urllib.parse import quote, quote_plus

from gateway import FORM

# No name begins with another, because v2's history compares deleted directories with keys as plain text.
NAMES = ["a", "a", "b", "b", "c", "_hidden", "d e", "é+%?"]
VALUES = ["one", "one", "two", "", "a b+c&d=e;f%", '"<é>"\\\n\0\u2028😀']
# They outlast the test, and lie so far apart that no delay makes one look like another.
TTLS = ["2000", "4000", "08000"]
TRUE = ["true", "true", "true", "1", "t", "T", "True", "TRUE"]
FALSE = ["false", "0", "f", "F", "False", "FALSE"]
FLAGS = ["dir", "noValueOnSuccess", "prevExist", "quorum", "recursive", "refresh", "sorted", "stream"]
BAD_FIELDS = [
    *(f"{name}={text}" for name in [*FLAGS, "wait"] for text in ("", "yes", "tRUE")),
    *(f"{name}={text}" for name in ("prevIndex", "waitIndex", "ttl") for text in ("x", "-1", "%2B1", "1.5", "+1", "18446744073709551616")),
    *("prevIndex=", "waitIndex=", "prevValue=", "prevValue", "dir", "value=%", "value=%4", "value=%zz", "other=%g1", "%=1"),
]
HARMLESS_FIELDS = [
    *("other=1", "Value=x", "", "=", "ttl=", "prevIndex=0", "wait=false", "waitIndex=7"),
    *("%76alue=escaped", "value=a=b", "value=%ff%c3"),
]
# Only here do directories have a TTL, and files have none. The guide has a table of what else v3 cannot do with them.
EXPIRING = "/expiring"
# No write of a test reaches this index.
FAR_INDEX = 10**9


@dataclass
class Request:
    method: str
    key: str
    # A field is its text, or a name and an index.
    query: list = field(default_factory=list)
    body: list = field(default_factory=list)
    headers: dict = field(default_factory=lambda: FORM)
    is_poll: bool = False


class Requests:
    def __init__(self, seed, look_up):
        """`look_up` gives the node that real v2 has for a key, or an empty one."""
        self.random = random.Random(seed)
        self.look_up = look_up
        self.keys = ["/a"]
        # The index and the key of each write that has caused an event.
        self.events = []

    def chance(self, probability):
        return self.random.random() < probability

    def key(self):
        if self.chance(0.5):
            return self.random.choice(self.keys[-12:])
        return "/" + "/".join(self.random.choices(NAMES, k=self.random.choice([0, 1, 1, 1, 2, 2, 2, 2, 3, 3, 4])))

    def flags(self, **probabilities):
        chosen = [name for name, probability in probabilities.items() if self.chance(probability)]
        return [f"{name}={self.random.choice(TRUE if self.chance(0.85) else FALSE)}" for name in chosen]

    def value(self):
        return "value=" + self.random.choice([quote, quote_plus])(self.random.choice(VALUES))

    def conditions(self, node):
        fields = []
        if self.chance(0.2):
            fields.append("prevValue=" + quote_plus(node.get("value", "one") if self.chance(0.7) else "other"))
        if self.chance(0.2):
            wrong = self.random.choice([FAR_INDEX, *(index for index, _ in self.events[-3:])])
            fields.append(("prevIndex", node.get("modifiedIndex", wrong) if self.chance(0.7) else wrong))
        return fields

    def fields(self, method, node):
        ttl = [f"ttl={self.random.choice(TTLS)}"]
        if method in ("GET", "HEAD"):
            return self.flags(recursive=0.5, sorted=0.5, quorum=0.2)
        if method == "DELETE":
            return self.flags(dir=0.3, recursive=0.3) + self.conditions(node)
        fields = self.flags(noValueOnSuccess=0.15)
        if self.chance(0.25):
            fields.append(f"prevExist={self.random.choice(TRUE + FALSE)}")
        fields += self.conditions(node)
        if self.chance(0.2):
            return [*fields, "dir=true", *([self.value()] if self.chance(0.2) else [])]
        if node.get("dir") and method == "PUT":
            return [*fields, self.value()]
        if self.chance(0.15):
            return [*fields, "refresh=true", *(ttl if self.chance(0.9) else []), *([self.value()] if self.chance(0.1) else [])]
        return [*fields, self.value(), *(ttl if self.chance(0.3) else [])]

    def noise(self, method):
        """Fields that are bad, repeated, unknown, or meant for another method."""
        fields = []
        if self.chance(0.12):
            fields += self.random.choices(BAD_FIELDS, k=self.random.choice([1, 1, 2, 3]))
        if self.chance(0.15):
            fields.append(self.random.choice(HARMLESS_FIELDS))
        if self.chance(0.1):
            fields.append(self.value())
        if method != "GET" and self.chance(0.02):
            fields.append("wait=true")
        if method not in ("PUT", "POST"):
            fields += self.flags(dir=0.03, noValueOnSuccess=0.05, prevExist=0.03, refresh=0.02)
        return fields + self.flags(recursive=0.03, sorted=0.03, quorum=0.03, stream=0.03)

    def poll(self):
        index, key = self.random.choice(self.events[-30:])
        if self.chance(0.5):
            return Request("GET", key, ["wait=true", ("waitIndex", index)], is_poll=True)
        # A poll that finds nothing in the history would wait.
        above = key.rpartition("/")[0] or "/"
        return Request("GET", key if "/_" in key else above, ["wait=1", "recursive=true", ("waitIndex", index)], is_poll=True)

    def in_expiring_directory(self):
        directory = f"{EXPIRING}/{self.random.choice('ab')}"
        if not self.look_up(directory):
            return Request("PUT", directory, ["dir=true", "ttl=4000"])
        choices = [
            Request("PUT", directory, ["dir=true", "ttl=4000", "refresh=true", "prevExist=true"]),
            Request("PUT", f"{directory}/a", [self.value()]),
            Request("POST", directory, [self.value()]),
            Request("GET", EXPIRING, ["recursive=true"]),
            Request("DELETE", directory, ["recursive=true"]),
        ]
        return self.random.choice(choices)

    def next(self):
        if self.events and self.chance(0.1):
            return self.poll()
        if self.chance(0.01):
            return Request("GET", self.key(), ["wait=true", "quorum=true"])
        if self.chance(0.05):
            return self.in_expiring_directory()
        method = self.random.choices(["GET", "HEAD", "PUT", "POST", "DELETE", "PATCH"], [22, 4, 46, 10, 17, 1])[0]
        key = self.key()
        fields = self.fields(method, self.look_up(key)) + self.noise(method)
        self.random.shuffle(fields)
        request = Request(method, key + "/" if key != "/" and self.chance(0.05) else key)
        share_of_body = self.random.choice([0, 0.5, 1] if method in ("PUT", "POST") else [0, 0, 0, 0.3])
        for each in fields:
            (request.body if self.chance(share_of_body) else request.query).append(each)
        if self.chance(0.06):
            content_type = self.random.choice([None, "text/plain", "Application/X-WWW-Form-Urlencoded; charset=UTF-8"])
            request.headers = {"Content-Type": content_type}
        return request

    def on_write(self, index, key, has_event):
        if not key.startswith(EXPIRING):
            self.keys += [key.rpartition("/")[0] or key, key]
        if has_event:
            self.events.append((index, key))
