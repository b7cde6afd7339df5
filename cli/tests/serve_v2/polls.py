"""Long polls and streams. The classes run in the order of their names, and only the last two change the store's history."""

import os
import shutil
import signal
import subprocess
from pathlib import Path

from gateway import PIDS, SCRATCH, Case, etcd, is_frozen, wait_until

HISTORY_IS_GONE = (400, 401)


def index_of(poll):
    return int(poll.head().headers["X-Etcd-Index"])


class Polls(Case):
    def setUp(self):
        self.gateway = self.start()

    def ask(self, key, index, **fields):
        return self.send_poll(self.gateway, key, waitIndex=index, **fields).answer()


class Beginning(Polls):
    def test_the_head_comes_at_once_and_the_poll_begins_there(self):
        for value in "first", "second", "third":
            index = etcd.commit({"/now": "before"})
            poll = self.poll(self.gateway, "/now")
            self.assertEqual(index_of(poll), index)
            etcd.commit({"/now": value})
            self.assertEqual(poll.answer().node["value"], value)

    def test_the_index_1_is_the_whole_history(self):
        index = etcd.commit({"/oldest": "first"})
        etcd.commit({"/oldest": "second"})
        self.assertEqual(self.ask("/oldest", 1).node["modifiedIndex"], index)

    def test_an_index_far_ahead_is_refused(self):
        index = etcd.commit({"/far": "v"})
        for ahead in index + 1001, 2**63, 2**64 - 1:
            answer = self.ask("/far", ahead)
            self.assertEqual((answer.error, answer.json["index"], answer.index), (HISTORY_IS_GONE, index, index))
        self.poll(self.gateway, "/far", waitIndex=index + 1000)
        # The index that the gateway remembers is no reason to refuse.
        self.poll(self.gateway, "/far", waitIndex=etcd.commit({"/far": "v"}) + 1000)

    def test_an_index_near_ahead_waits_for_it(self):
        index = etcd.commit({"/near": "0"})
        poll = self.poll(self.gateway, "/near", waitIndex=index + 3)
        earlier = self.poll(self.gateway, "/near", waitIndex=index + 1)
        for value in "1234":
            etcd.commit({"/near": value})
        self.assertEqual(poll.answer().node["value"], "3")
        self.assertEqual(earlier.answer().node["value"], "1")


class Events(Polls):
    def test_a_hidden_key_is_seen_only_from_itself_or_below(self):
        above = self.poll(self.gateway, "/hiding", recursive="true")
        directory = self.poll(self.gateway, "/hiding/_locks", recursive="true")
        key = self.poll(self.gateway, "/hiding/_locks/a")
        self.gateway.put("/hiding/_locks/a")
        self.gateway.put("/hiding/shown")
        seen = [poll.answer().node["key"] for poll in (above, directory, key)]
        self.assertEqual(seen, ["/hiding/shown", "/hiding/_locks/a", "/hiding/_locks/a"])

    def test_only_a_recursive_poll_sees_below_its_key(self):
        flat = self.poll(self.gateway, "/depth")
        recursive = self.poll(self.gateway, "/depth", recursive="true")
        self.gateway.put("/depth/a")
        self.gateway.request("DELETE", "/v2/keys/depth?recursive=true")
        self.assertEqual(recursive.answer().node["key"], "/depth/a")
        self.assertEqual(flat.answer().json["action"], "delete")

    def test_the_actions_and_that_a_refresh_has_none(self):
        events = self.poll(self.gateway, "/actions", recursive="true", stream="true")
        answers = [
            self.gateway.put("/actions/a", prevExist="false", ttl=1000),
            self.gateway.put("/actions/a", "", refresh="true", ttl=1000),
            self.gateway.put("/actions/a", "w", prevValue="v"),
            self.gateway.request("POST", "/v2/keys/actions?value=v"),
            self.gateway.request("DELETE", "/v2/keys/actions/a?prevValue=w"),
            self.gateway.put("/actions", "", dir="true", prevExist="true", ttl=1000),
        ]
        actions = [answer.json["action"] for answer in answers]
        self.assertEqual(actions, ["create", "set", "compareAndSwap", "create", "compareAndDelete", "update"])
        self.assertEqual([events.event()["action"] for _ in range(5)], ["set", "set", "create", "delete", "update"])

    def test_a_backlog_that_is_longer_than_the_shared_history(self):
        indexes = [etcd.commit({"/backlog": str(number)}) for number in range(1100)]
        events = self.poll(self.gateway, "/backlog", waitIndex=indexes[0], stream="true")
        self.assertEqual([events.event()["node"]["modifiedIndex"] for _ in indexes], indexes)
        for index in indexes[-1], *indexes[97:103], indexes[0], indexes[500]:
            self.assertEqual(self.ask("/backlog", index).node["modifiedIndex"], index)


class EventsOfOneRevision(Polls):
    directory = "/several"
    value = "v"

    def commit(self):
        self.keys = [f"{self.directory}/{name}" for name in "abc"]
        return etcd.commit(dict.fromkeys(self.keys, self.value))

    def assert_is_refused(self, index):
        answer = self.ask(self.directory, index, recursive="true")
        self.assertEqual(answer.error, HISTORY_IS_GONE)
        # A client that goes on from there must get past the revision.
        self.assertGreaterEqual(answer.json["index"], index)

    def test_before_the_head_they_are_an_error(self):
        index = self.commit()
        for _ in range(2):
            self.assert_is_refused(index)
        self.assertEqual(self.ask(self.keys[1], index).node["modifiedIndex"], index)
        etcd.commit({self.keys[0]: "alone"})
        self.assertEqual(self.ask(self.directory, index + 1, recursive="true").node["value"], "alone")

    def test_after_the_head_the_first_leads_to_the_error(self):
        polls = [self.poll(self.gateway, self.directory, recursive="true") for _ in range(2)]
        index = self.commit()
        for poll in polls:
            node = poll.answer().node
            self.assertEqual((node["key"], node["modifiedIndex"]), (self.keys[0], index - 1))
            self.assert_is_refused(index)

    def test_a_stream_gets_them_all(self):
        early = self.poll(self.gateway, self.directory, recursive="true", stream="true")
        index = self.commit()
        late = self.poll(self.gateway, self.directory, recursive="true", stream="true", waitIndex=index)
        etcd.commit({self.keys[0]: "alone"})
        for events in late, early:
            nodes = [events.event()["node"] for _ in range(4)]
            expected = [*((key, index) for key in self.keys), (self.keys[0], index + 1)]
            self.assertEqual([(node["key"], node["modifiedIndex"]) for node in nodes], expected)

    def test_the_delete_of_a_directory_without_a_marker(self):
        self.commit()
        self.assert_is_refused(self.gateway.request("DELETE", f"/v2/keys{self.directory}?recursive=true").index)


class EventsOfOneRevisionBeyondTheSharedHistory(EventsOfOneRevision):
    directory = "/large"
    value = "x" * 360_000


class Sharing(Polls):
    def test_a_thousand_polls_need_no_more_watchers_than_one(self):
        wait_until(lambda: etcd.watchers() == 0)
        first = self.poll(self.gateway, "/shared", stream="true")
        index = etcd.commit({"/shared": "first"})
        first.event()
        watchers = etcd.watchers()
        self.assertGreater(watchers, 0)
        polls = [self.send_poll(self.gateway, "/shared", waitIndex=index + 1 if number % 10 else 0) for number in range(1000)]
        self.assertEqual({poll.head().status for poll in polls}, {200})
        etcd.commit({"/shared": "second"})
        self.assertEqual({poll.answer().node["value"] for poll in polls}, {"second"})
        self.assertEqual(self.ask("/shared", index).node["value"], "first")
        self.assertEqual(etcd.watchers(), watchers)

    def test_a_poll_does_not_read_through_the_backlog_of_another(self):
        indexes = [etcd.commit({"/lagging": str(number)}) for number in range(1100)]
        wait_until(lambda: etcd.watchers() == 0)
        self.assertEqual(self.ask("/lagging", indexes[0]).node["value"], "0")
        watchers = etcd.watchers()
        self.assertEqual(self.ask("/lagging", indexes[-1]).node["value"], "1099")
        self.assertGreater(etcd.watchers(), watchers)

    def test_the_others_go_on_when_the_first_poll_leaves(self):
        polls = [self.poll(self.gateway, "/leaving") for _ in range(3)]
        polls[0].close()
        self.gateway.put("/leaving", "news")
        self.assertEqual([poll.answer().node["value"] for poll in polls[1:]], ["news", "news"])


class WithCompaction(Polls):
    def test_a_compacted_index_is_refused(self):
        indexes = [etcd.commit({"/compacted": value}) for value in "0123"]
        etcd.call("kv/compaction", revision=indexes[2])
        for index in 1, indexes[0], indexes[1]:
            for stream in "false", "true":
                answer = self.ask("/compacted", index, stream=stream)
                self.assertEqual((answer.error, answer.json["index"]), (HISTORY_IS_GONE, indexes[3]))
        self.assertEqual(self.ask("/compacted", indexes[3]).node["value"], "3")

    def test_no_error_follows_the_head(self):
        relay = self.relay()
        self.gateway = self.start(endpoints=relay.url)
        polls = [self.poll(self.gateway, "/overtaken", stream=stream) for stream in ("false", "true")]
        relay.go_down()
        indexes = [etcd.commit({"/overtaken": value}) for value in "012"]
        etcd.call("kv/compaction", revision=indexes[2])
        relay.is_up = True
        for poll in polls:
            self.assert_is_cut(poll)
        self.assertEqual(self.ask("/overtaken", indexes[0]).error, HISTORY_IS_GONE)


class WithRestore(Polls):
    def back_up(self):
        os.kill(PIDS[0], signal.SIGSTOP)
        wait_until(lambda: is_frozen(PIDS[0]))
        shutil.copytree(SCRATCH / "m0.etcd", SCRATCH / "backup")
        os.kill(PIDS[0], signal.SIGCONT)

    def restore(self):
        command_line = Path(f"/proc/{PIDS[0]}/cmdline")
        command = command_line.read_text().replace("m0.etcd", "backup").split("\0")[:-1]
        os.kill(PIDS[0], signal.SIGKILL)
        wait_until(lambda: not command_line.exists())
        member = self.enterContext(subprocess.Popen(command, stderr=subprocess.DEVNULL))
        self.addCleanup(member.kill)
        wait_until(lambda: self.gateway.get("/restored").status == 200)

    def test_nothing_that_was_undone_is_served_or_waited_for(self):
        kept = etcd.commit({"/restored": "kept"})
        self.back_up()
        indexes = [etcd.commit({"/restored": "undone"}) for _ in range(5)]
        self.assertEqual(self.ask("/restored", indexes[0]).node["value"], "undone")
        waiting = self.poll(self.gateway, "/unchanged", waitIndex=indexes[-1] + 1)
        self.restore()

        fresh = self.poll(self.gateway, "/restored")
        self.assert_is_cut(waiting)
        answer = self.ask("/unchanged", indexes[-1] + 1)
        self.assertEqual((answer.error, answer.json["index"]), (HISTORY_IS_GONE, kept))
        etcd.commit({"/restored": "new"})
        self.assertEqual(fresh.answer().node["value"], "new")
