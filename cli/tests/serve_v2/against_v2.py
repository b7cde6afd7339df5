"""against_v2.py V2_URL SEED COUNT: sends the same requests to real v2 and to a gateway, each on a fresh store, and compares the answers.

Each answer of v2 is rewritten into the one that the gateway should give. Every step of that names its row of DIFFERENCES.
"""

import re
import sys
from collections import Counter
from datetime import datetime
from pathlib import Path
from urllib.parse import quote

from gateway import Gateway, Server
from seeded_requests import FAR_INDEX, Requests

GUIDE = Path(__file__).parents[3] / "docs/guide"

# Each difference that is allowed, with the page and the words that state it.
DIFFERENCES = {
    "raft headers": ("gateway.md", "There are no `X-Raft-Index` and `X-Raft-Term`"),
    "cors headers": ("gateway.md", "Web pages are kept out"),
    "index of a poll": ("gateway.md", "`X-Etcd-Index` can be a second old"),
    "actions of events": ("gateway.md", "The actions are `set`, `delete` and `expire`, `create` for an in-order key"),
    "ttl of an event": ("gateway.md", "is left out, as is always that of an event's `prevNode`"),
    "created index": ("keys-over-v3.md", "A set of an existing file keeps its created index"),
    "in-order names": ("keys-over-v3.md", "can be below the created index"),
    "refresh of a directory": ("keys-over-v3.md", "A refresh with the same TTL takes no index"),
}
EVENT_ACTIONS = {"create": "set", "update": "set", "compareAndSwap": "set", "compareAndDelete": "delete"}
# These belong to HTTP itself.
FRAMING = {"Date", "Content-Length", "Transfer-Encoding", "Connection"}
IN_ORDER_NAME = re.compile(r"\d{20}")
# The two servers get a request at different moments.
MAX_SECONDS_APART = 120


class Comparison:
    def __init__(self, real, gateway, seed):
        self.real = real
        self.gateway = gateway
        self.requests = Requests(seed, self.look_up)
        self.used = Counter()
        self.outcomes = Counter()
        # These three lead from what v2 has to what the gateway has.
        self.indexes = {0: 0, FAR_INDEX: FAR_INDEX, real.get("/").index: gateway.get("/").index}
        self.names = {}
        self.created = {}
        self.cluster_id = gateway.get("/").headers["X-Etcd-Cluster-Id"]

    def allow(self, name, real, instead):
        assert name in DIFFERENCES
        self.used[name] += real != instead
        return instead

    def look_up(self, key):
        return self.real.get(quote(key)).json.get("node", {})

    def renamed(self, text):
        return IN_ORDER_NAME.sub(lambda name: self.names.get(name[0], name[0]), text)

    def wire_form(self, request, key, indexes):
        def joined(fields):
            return "&".join(each if isinstance(each, str) else f"{each[0]}={indexes(each[1])}" for each in fields)

        return request.method, f"/v2/keys{quote(key)}?{joined(request.query)}", joined(request.body).encode(), request.headers

    def learn(self, request, before, real, ours):
        """Notes the index and the name that a write has got on each side."""
        last = max(index for index in self.indexes.values() if index != FAR_INDEX)
        key = request.key.rstrip("/")
        is_directory_update = before.get("dir") and real.json["action"] == "update"
        if is_directory_update and "ttl" in before:
            self.allow("refresh of a directory", last + 1, ours.index)
        else:
            assert ours.index > last, "the write has taken no index"
        self.indexes[real.index] = ours.index
        if request.method == "POST":
            name = f"{real.index:020}"
            listing = self.gateway.get(quote(self.renamed(key)), sorted="true").node["nodes"]
            newest = max(each for node in listing if IN_ORDER_NAME.fullmatch(each := node["key"].rpartition("/")[2]))
            self.names[name] = self.allow("in-order names", name, newest)
            key = f"{key}/{name}"
        elif request.method == "PUT" and before and not before.get("dir") and not self.look_up(key).get("dir"):
            self.created[key, real.index] = self.created_index(before)
        is_refresh = "refresh=true" in request.query + request.body
        self.requests.on_write(real.index, key, has_event=not is_refresh and not is_directory_update)

    def created_index(self, node):
        mapped = self.indexes[node["createdIndex"]]
        return self.allow("created index", mapped, self.created.get((node["key"], node["createdIndex"]), mapped))

    def expected_node(self, real, ours, is_sorted, may_lack_ttl=False):
        node = dict(real)
        if "key" in real:
            node["key"] = self.renamed(real["key"])
        if "createdIndex" in real:
            node["createdIndex"] = self.created_index(real)
            node["modifiedIndex"] = self.indexes[real["modifiedIndex"]]
        if "ttl" in real and "ttl" not in ours and may_lack_ttl:
            self.allow("ttl of an event", node.pop("ttl"), None)
            del node["expiration"]
        if "ttl" in real and "ttl" in ours:
            apart = datetime.fromisoformat(real["expiration"]) - datetime.fromisoformat(ours["expiration"])
            if max(abs(apart.total_seconds()), abs(real["ttl"] - ours["ttl"])) < MAX_SECONDS_APART:
                node["ttl"] = ours["ttl"]
                node["expiration"] = ours["expiration"]
        if "nodes" in real:
            children = {child["key"]: child for child in ours.get("nodes", [])}
            node["nodes"] = [self.expected_node(each, children.get(self.renamed(each["key"]), {}), is_sorted) for each in real["nodes"]]
            if not is_sorted:
                order = {key: place for place, key in enumerate(children)}
                node["nodes"].sort(key=lambda child: order.get(child["key"], -1))
        return node

    def expected_error(self, real):
        def mapped(pair):
            return f"[{self.indexes[int(pair[1])]} != {self.indexes[int(pair[2])]}]"

        error = real | {"index": self.indexes[real["index"]]}
        if "cause" in real:
            error["cause"] = re.sub(r"\[(\d+) != (\d+)\]", mapped, self.renamed(real["cause"]))
        return error

    def expected_body(self, request, real, ours):
        if "errorCode" in real:
            return self.expected_error(real)
        body = dict(real)
        sorting = [each for each in request.query if isinstance(each, str) and each.startswith("sorted=")]
        is_sorted = bool(sorting) and sorting[0].removeprefix("sorted=")[0] in "1tT"
        for part in real.keys() & {"node", "prevNode"}:
            body[part] = self.expected_node(real[part], ours.get(part, {}), is_sorted, may_lack_ttl=request.is_poll)
        if request.is_poll:
            is_new_in_order = "prevNode" not in real and IN_ORDER_NAME.fullmatch(real["node"]["key"].rpartition("/")[2])
            action = "create" if is_new_in_order else EVENT_ACTIONS.get(real["action"], real["action"])
            body["action"] = self.allow("actions of events", real["action"], action)
        return body

    def expected_headers(self, request, real, ours):
        headers = {}
        for name, value in real.headers.items():
            if name in ("X-Raft-Index", "X-Raft-Term"):
                self.allow("raft headers", value, None)
            elif name.startswith("Access-Control-"):
                self.allow("cors headers", value, None)
            elif name == "X-Etcd-Index":
                headers[name] = str(self.indexes[int(value)])
            elif name == "X-Etcd-Cluster-Id":
                headers[name] = self.cluster_id
            elif name not in FRAMING:
                headers[name] = value
        if request.is_poll and ours.status == 200 and ours.node["modifiedIndex"] <= ours.index <= self.indexes[real.index]:
            headers["X-Etcd-Index"] = self.allow("index of a poll", headers["X-Etcd-Index"], str(ours.index))
        return headers

    def step(self):
        """Returns what is wrong with the answer to one more request, and whether the stores still have the same keys."""
        request = self.requests.next()
        before = self.look_up(request.key)
        sent = self.wire_form(request, self.renamed(request.key), self.indexes.get)
        real = self.real.request(*self.wire_form(request, request.key, int))
        ours = self.gateway.request(*sent)
        report = f"{sent}\n  before:   {str(before)[:300]}\n  v2:       {real.status} {real.body}\n  gateway:  {ours.status} {ours.body}"
        if request.method in ("PUT", "POST", "DELETE") and min(real.status, ours.status) < 300:
            if max(real.status, ours.status) >= 300:
                return report, False
            self.learn(request, before, real, ours)
        has_json = all(answer.body.startswith(b"{") for answer in (real, ours))
        self.outcomes[real.json.get("action") or real.json["errorCode"] if has_json else real.status] += 1
        headers = {name: value for name, value in ours.headers.items() if name not in FRAMING}
        pairs = [
            (real.status, ours.status),
            (self.expected_headers(request, real, ours), headers),
            (self.expected_body(request, real.json, ours.json), ours.json) if has_json else (real.body, ours.body),
        ]
        wrong = "".join(f"\n  expected: {expected}\n  got:      {got}" for expected, got in pairs if expected != got)
        return wrong and report + wrong, True


def main():
    url, seed, count = sys.argv[1:]
    problems = 0
    with Gateway() as gateway:
        comparison = Comparison(Server(url), gateway, int(seed))
        for number in range(int(count)):
            problem, can_go_on = comparison.step()
            if problem:
                problems += 1
                print(f"request {number} of seed {seed}: {problem}")
            if not can_go_on:
                break
    print(f"answers: {dict(comparison.outcomes)}\ndifferences: {dict(comparison.used)}")
    for name, (page, words) in DIFFERENCES.items():
        assert words in " ".join((GUIDE / page).read_text().split()), f"{page} does not state the difference '{name}'"
    sys.exit(f"{problems} answers differ" if problems else None)


if __name__ == "__main__":
    main()
