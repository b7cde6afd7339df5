"""The paths beside /v2/keys, and how web pages are kept out."""

import json

from gateway import FORM, Case, etcd

PAGES = ["/v2/members", "/v2/members/leader", "/v2/machines", "/v2/stats/self", "/v2/stats/leader", "/version", "/health"]


class Pages(Case):
    def test_the_gateway_is_the_only_member_and_the_leader(self):
        gateway = self.start()
        [member] = gateway.request("GET", "/v2/members").json["members"]
        self.assertEqual(member["clientURLs"], [gateway.url])
        self.assertEqual(gateway.request("GET", "/v2/members/leader").json, member)
        self.assertEqual(gateway.request("GET", "/v2/machines").body.decode(), gateway.url)
        own = gateway.request("GET", "/v2/stats/self").json
        self.assertEqual((own["id"], own["state"], own["leaderInfo"]["leader"]), (member["id"], "StateLeader", member["id"]))
        self.assertEqual(gateway.request("GET", "/v2/stats/leader").json, {"leader": member["id"], "followers": {}})
        self.assertEqual(gateway.request("GET", "/version").json["etcdserver"], "2.3.8")
        health = gateway.request("GET", "/health")
        self.assertEqual((health.status, health.json), (200, {"health": "true"}))

    def test_a_client_is_told_the_host_that_it_has_asked(self):
        gateway = self.start()
        self.assertEqual(gateway.request("GET", "/v2/machines", headers={"Host": "localhost:81"}).body, b"http://localhost:81")
        self.assertEqual(gateway.request("GET", "/v2/machines", headers={"Host": None}).body.decode(), gateway.url)

    def test_each_advertised_url_is_named_once(self):
        gateway = self.start("--advertise", "http://one.test:1,https://two.test:2/,http://one.test:1/")
        [member] = gateway.request("GET", "/v2/members").json["members"]
        self.assertEqual(member["clientURLs"], ["http://one.test:1", "https://two.test:2"])
        self.assertEqual(gateway.request("GET", "/v2/machines").body, b"http://one.test:1, https://two.test:2")

    def test_answers_and_errors_name_the_real_cluster(self):
        gateway = self.start()
        cluster_id = int(etcd.call("maintenance/status")["header"]["cluster_id"])
        for answer in gateway.request("GET", "/v2/members"), gateway.get("/missing"), gateway.get("/"), gateway.get("/", ttl="x"):
            self.assertEqual(answer.headers["X-Etcd-Cluster-Id"], f"{cluster_id:x}")

    def test_members_and_users_are_not_managed(self):
        gateway = self.start()
        changes = [("POST", "/v2/members"), ("PUT", "/v2/members/1"), ("DELETE", "/v2/members/1")]
        for method, path in *changes, ("GET", "/v2/auth/users"), ("GET", "/v2/auth/enable"), ("PUT", "/v2/auth/enable"):
            answer = gateway.request(method, path)
            self.assertEqual(answer.status, 403, path)
            self.assertIn("etcdc ctl", answer.json["message"])

    def test_other_paths_are_not_found(self):
        gateway = self.start()
        for path in "/", "/v2", "/v2/keysmith", "/v2/authors", "/v2/stats/store", "/metrics", "/v3/kv/range":
            self.assertEqual(gateway.request("GET", path).status, 404, path)

    def test_with_json_the_address_is_in_an_object(self):
        gateway = self.start("--json")
        self.assertIsInstance(json.loads(gateway.log.read_text().splitlines()[0]), dict)


class WebPages(Case):
    def test_a_request_with_an_origin_is_refused(self):
        gateway = self.start()
        for origin in "http://page.test", gateway.url, "null", "":
            for method, path in ("PUT", "/v2/keys/origin"), ("OPTIONS", "/v2/keys/origin"), *(("GET", page) for page in PAGES):
                answer = gateway.request(method, path, b"value=v", FORM | {"Origin": origin})
                self.assertEqual(answer.status, 403, (origin, method, path))
                self.assertNotIn("Access-Control-Allow-Origin", answer.headers)
        self.assertIsNone(etcd.read("/origin"))

    def test_on_loopback_the_host_must_be_an_address_or_a_known_name(self):
        gateway = self.start("--advertise", "http://gateway.test:1")
        for host in "127.0.0.1", "192.0.2.1:80", "[::1]:1", "localhost", "LocalHost:1", "gateway.test:1", "GATEWAY.test":
            self.assertEqual(gateway.request("GET", "/v2/keys/", headers={"Host": host}).status, 200, host)
        for host in "page.test", "localhost.page.test", "127.0.0.1.page.test:1", "gateway.test.page.test":
            for method, path in ("PUT", "/v2/keys/host"), ("GET", "/v2/keys/"), ("GET", "/version"):
                self.assertEqual(gateway.request(method, path, headers={"Host": host}).status, 403, host)
        self.assertIsNone(etcd.read("/host"))
