"""The gateway outlives its cluster's troubles. The tests that kill members come last."""

import os
import signal

from gateway import ENDPOINTS, PIDS, Case, Etcd, etcd, wait_until
from pages import PAGES

FAILED = (500, 300)


class AllDown(Case):
    def test_it_starts_and_answers_without_a_cluster(self):
        relay = self.relay(is_up=False)
        gateway = self.start(endpoints=relay.url, timeout=1)
        for page in PAGES:
            self.assertEqual(gateway.request("GET", page).status, 503 if page == "/health" else 200, page)
        for answer in gateway.get("/down"), gateway.put("/down"), gateway.get("/down", "a:b"), gateway.get("/down", wait="true"):
            self.assertEqual(answer.error, FAILED)
        relay.is_up = True
        wait_until(lambda: gateway.request("GET", "/health").status == 200)
        wait_until(lambda: gateway.get("/down").error == (404, 100))

    def test_a_poll_waits_through_an_outage(self):
        relay = self.relay()
        gateway = self.start(endpoints=relay.url)
        poll = self.poll(gateway, "/outage")
        relay.go_down()
        etcd.commit({"/outage": "meanwhile"})
        self.assertEqual(gateway.get("/outage").error, FAILED)
        relay.is_up = True
        self.assertEqual(poll.answer().node["value"], "meanwhile")


class LostMembers(Case):
    def test_it_rides_out_the_leader_and_serves_no_old_data_without_a_quorum(self):
        def follows(member):
            status = member.call("maintenance/status")
            return status.get("leader") != status["header"]["member_id"]

        pids = dict(zip(ENDPOINTS.split(","), PIDS, strict=True))
        urls = sorted(pids, key=lambda url: follows(Etcd(url)))
        gateway = self.start(endpoints=",".join(urls))
        hasty = self.start(endpoints=urls[2], timeout=1)
        events = self.poll(gateway, "/queue", recursive="true", stream="true")
        for number in range(6):
            if number == 3:
                os.kill(pids[urls[0]], signal.SIGKILL)
                # The get waits for the next leader. An append that was passed on to the dead one would stay in doubt.
                self.assertEqual(gateway.get("/queue").status, 200)
            self.assertEqual(gateway.request("POST", f"/v2/keys/queue?value={number}").node["value"], str(number))
        self.assertEqual([events.event()["node"]["value"] for _ in range(6)], list("012345"))
        self.assertEqual([node["value"] for node in gateway.get("/queue", sorted="true").node["nodes"]], list("012345"))
        self.assertEqual(gateway.request("GET", "/health").status, 200)

        wait_until(lambda: hasty.get("/queue").status == 200)
        os.kill(pids[urls[1]], signal.SIGKILL)
        wait_until(lambda: hasty.request("GET", "/health").status == 503)
        self.assertEqual(hasty.get("/queue", quorum="false").error, FAILED)
