"""Past a limit a caller gets a quick refusal, and the others go on. patience.py has the limits that take long to reach."""

from gateway import FORM, KIB, MIB, Case, etcd, wait_until


class Limits(Case):
    def test_the_head(self):
        gateway = self.start()
        self.assertEqual(gateway.request("GET", "/version", headers={"Padding": "x" * 63 * KIB}).status, 200)
        for size in 65 * KIB, 100 * KIB, MIB:
            self.assertEqual(gateway.request("GET", "/version", headers={"Padding": "x" * size}).status, 431, size)

    def test_a_body_of_known_length(self):
        gateway = self.start()
        # Reading so long a form would take a debug build seconds.
        self.assertEqual(gateway.request("PUT", "/v2/keys/at-the-limit?value=v", bytes(10 * MIB)).status, 201)
        refusal = gateway.request("PUT", "/v2/keys/past-the-limit", headers=FORM | {"Content-Length": 10 * MIB + 1})
        self.assertEqual(refusal.error, (400, 210))

    def test_a_body_in_chunks(self):
        gateway = self.start()

        def put(key, *chunks):
            body = b"".join(b"%x\r\n%b\r\n" % (len(chunk), chunk) for chunk in (*chunks, b""))
            return gateway.request("PUT", f"/v2/keys{key}", body, FORM | {"Content-Length": None, "Transfer-Encoding": "chunked"})

        self.assertEqual(put("/chunks", b"val", b"ue=%4", b"1").node["value"], "A")
        self.assertEqual(put("/too-many-chunks", *[b"x" * MIB] * 10, b"x").error, (400, 210))
        self.assertIsNone(etcd.read("/too-many-chunks"))

    def test_a_small_write_goes_on_while_other_bodies_have_all_the_room(self):
        gateway = self.start()

        def probe():
            """Needs one byte of room. Its bad field returns that at once, so it takes none from the other bodies."""
            return gateway.request("PUT", "/v2/keys/probe?ttl=x", bytes(4 * KIB + 1)).error

        body = bytes(8 * MIB + 4 * KIB)
        holders = [self.connect(gateway).send("PUT", "/v2/keys/held", body, {"Content-Length": len(body) + 1}) for _ in range(8)]
        wait_until(lambda: probe() == (500, 300))
        self.assertEqual(gateway.put("/heartbeat", "x" * 4000).status, 201)
        self.assertEqual(probe(), (500, 300))
        holders[0].close()
        wait_until(lambda: probe() == (400, 202))

    def test_a_body_that_is_only_announced_takes_no_room(self):
        gateway = self.start()
        for _ in range(8):
            caller = self.connect(gateway).send("PUT", "/v2/keys/announced", headers={"Content-Length": 10 * MIB, "Expect": "100-continue"})
            self.assertIn(b" 100 ", caller.socket.recv(100))
        self.assertEqual(gateway.request("PUT", "/v2/keys/beside", bytes(9 * MIB)).status, 201)

    def test_connections_are_limited_by_the_hard_limit_of_open_files(self):
        gateway = self.start(wrapper=["bash", "-c", 'ulimit -Sn 128 && ulimit -Hn 1100 && exec "$@"', "-"])
        callers = [self.connect(gateway) for _ in range(1100 - 512)]
        self.assertEqual(callers[-1].send("GET", "/version").answer().status, 200)
        self.assertEqual(gateway.put("/one-too-many").error, (500, 300))
        self.assertEqual(callers[0].send("PUT", "/v2/keys/seated").answer().status, 201)
        self.assertIsNone(etcd.read("/one-too-many"))
        callers[0].close()
        wait_until(lambda: gateway.get("/seated").status == 200)

    def test_a_poll_whose_caller_has_gone_gives_up_its_connection(self):
        gateway = self.start(wrapper=["bash", "-c", 'ulimit -n 128 && exec "$@"', "-"])
        polls = []
        while (poll := self.send_poll(gateway, "/quiet")).head().status == 200:
            polls.append(poll)
        self.assertEqual(poll.answer().error, (500, 300))
        polls[0].close()
        wait_until(lambda: gateway.get("/").status == 200)


class OldClients(Case):
    def test_headers_are_in_title_case(self):
        gateway = self.start()
        for headers in gateway.get("/").headers, gateway.get("/missing").headers, self.poll(gateway, "/quiet").head().headers:
            self.assertLessEqual({"X-Etcd-Index", "X-Etcd-Cluster-Id", "Content-Type"}, set(headers.keys()))

    def test_http_1_0_gets_no_chunks_and_ends_with_the_connection(self):
        gateway = self.start()
        poll = self.connect(gateway)
        poll.socket.sendall(b"GET /v2/keys/old?wait=true HTTP/1.0\r\n\r\n")
        self.assertNotIn("Transfer-Encoding", poll.head().headers)
        gateway.put("/old", "news")
        self.assertEqual(poll.answer().node["value"], "news")
        get = self.connect(gateway)
        get.socket.sendall(b"GET /v2/keys/old HTTP/1.0\r\n\r\n")
        self.assertEqual(get.answer().node["value"], "news")
        self.assertEqual(get.socket.recv(1), b"")

    def test_a_connection_serves_further_requests_after_errors_and_polls(self):
        gateway = self.start()
        caller = self.connect(gateway)
        index = caller.send("PUT", "/v2/keys/again", b"value=v", FORM).answer().index
        self.assertEqual(caller.send("PUT", "/v2/keys/again", b"value=%", FORM).answer().error, (400, 210))
        self.assertEqual(caller.send("GET", f"/v2/keys/again?wait=true&waitIndex={index}").answer().node["value"], "v")
        self.assertEqual(caller.send("HEAD", "/v2/keys/again").answer().status, 200)
        self.assertEqual(caller.send("GET", "/v2/keys/again").answer().node["value"], "v")
