"""A caller has the rights of its own login and no others. certificate.py has the rules about --cert."""

import os
import subprocess

from gateway import ENDPOINTS, PATIENCE, Case, ctl, encoded, etcd, gateway_command, wait_until
from pages import PAGES

REFUSED = (401, 110)
ROOT = "root:secret-of-root"
ALICE = "alice:secret-of-alice"
# A password can have colons, and any letters.
BOB = "bob:secret:of:böb"
LEAVER = "leaver:secret-of-leaver"
CROWD = [f"user{number}:secret-{number}" for number in range(65)]
# Each way to give the gateway the login of alice, as the arguments of `start`.
OWN_LOGINS = [
    (["--user", "alice"], {"variables": {"ETCD_PASSWORD": "secret-of-alice"}}),
    ([], {"variables": {"ETCD_USER": "alice", "ETCD_PASSWORD": "secret-of-alice"}}),
    ([], {"variables": {"ETCDCTL_USER": ALICE}}),
    ([], {"variables": {"ETCDCTL_USER": "alice", "ETCDCTL_PASSWORD": "secret-of-alice"}}),
    ([], {"endpoints": ENDPOINTS.replace("//", f"//{ALICE}@")}),
]


def add_users(role, *logins):
    """The role may read and write the directory of its name."""
    etcd.call("auth/role/add", name=role)
    etcd.call("auth/role/grant", name=role, perm={"permType": "READWRITE", "key": encoded(f"/{role}/"), "range_end": encoded(f"/{role}0")})
    for login in logins:
        name, password = login.split(":", 1)
        etcd.call("auth/user/add", name=name, password=password)
        etcd.call("auth/user/grant", user=name, role=role)


def count_logins():
    return etcd.metric('grpc_server_started_total{grpc_method="Authenticate"')


class Usage(Case):
    def test_a_login_of_the_gateway_needs_guest(self):
        for options, settings in OWN_LOGINS:
            command = gateway_command(*options, endpoints=settings.get("endpoints", ENDPOINTS))
            environment = os.environ | settings.get("variables", {})
            ran = subprocess.run(command, env=environment, input="", capture_output=True, text=True, timeout=PATIENCE, check=False)
            self.assertEqual(ran.returncode, 2, settings)
            self.assertIn("--guest", ran.stderr)
            self.assertNotIn("secret", ran.stderr)


class AuthenticationOff(Case):
    def test_any_password_passes(self):
        gateway = self.start()
        self.assertEqual(gateway.put("/open", login="anybody:anything").status, 201)
        self.assertEqual(gateway.get("/open").status, 200)

    def test_half_a_login_is_refused(self):
        gateway = self.start()
        for login in "alice:", ":secret", ":", "alice", "":
            self.assertEqual(gateway.get("/", login).error, REFUSED, login)
        for header in "", "Basic", "Basic !", f"Bearer {encoded(ALICE)}":
            self.assertEqual(gateway.request("GET", "/v2/keys/", headers={"Authorization": header}).error, REFUSED, header)


class AuthenticationOn(Case):
    @classmethod
    def setUpClass(cls):
        for login in ROOT, ALICE, BOB, LEAVER:
            add_users(login.split(":")[0], login)
        add_users("crowd", *CROWD)
        etcd.commit({"/alice/key": "hers", "/bob/key": "his", "/crowd/key": "theirs"})
        etcd.call("auth/enable")
        cls.addClassCleanup(ctl, "auth disable", "--user", ROOT)

    def assert_has_no_rights(self, gateway, login, key):
        directory = key.rpartition("/")[0]
        answers = [
            gateway.get(key, login),
            gateway.get(f"{directory}/", login, recursive="true"),
            gateway.put(key, "stolen", login),
            gateway.request("POST", f"/v2/keys{directory}", login=login),
            gateway.request("DELETE", f"/v2/keys{key}", login=login),
            gateway.get(key, login, wait="true"),
            gateway.get(key, login, wait="true", waitIndex=1),
        ]
        self.assertEqual([answer.error for answer in answers], [REFUSED] * len(answers), login)

    def test_each_caller_has_only_its_own_rights(self):
        gateway = self.start()
        self.assertEqual(gateway.put("/bob/new", login=BOB).status, 201)
        self.assertEqual(gateway.get("/alice/key", ROOT).node["value"], "hers")
        # Her client and her watcher are now there for others to slip into.
        self.assertEqual(gateway.get("/alice/key", ALICE, wait="true", waitIndex=1).node["value"], "hers")
        for login in None, BOB, "alice:wrong", "alice:secret-of-root", "alice:", "nobody:secret":
            self.assert_has_no_rights(gateway, login, "/alice/key")

    def test_the_pages_need_no_login(self):
        gateway = self.start()
        for page in PAGES:
            for login in None, "alice:wrong":
                self.assertEqual(gateway.request("GET", page, login=login).status, 200, page)

    def test_only_a_caller_without_a_password_is_the_guest(self):
        for options, settings in OWN_LOGINS:
            with self.subTest(settings):
                gateway = self.start("--guest", *options, **settings)
                self.assertEqual(gateway.get("/alice/key").node["value"], "hers")
                self.assertEqual(gateway.get("/bob/key").error, REFUSED)
                self.assertEqual(gateway.get("/bob/key", BOB).node["value"], "his")
                for login in BOB, "alice:wrong", "alice:", ":secret", ":":
                    self.assert_has_no_rights(gateway, login, "/alice/key")

    def test_a_shared_watcher_does_not_outlast_the_rights(self):
        gateway = self.start()
        index = gateway.put("/leaver/key", login=LEAVER).index
        self.poll(gateway, "/leaver/key", LEAVER, waitIndex=index, stream="true").event()
        ctl("user revoke-role leaver leaver", "--user", ROOT)
        self.assertEqual(gateway.get("/leaver/key", LEAVER, wait="true").error, REFUSED)
        wait_until(lambda: gateway.get("/leaver/key", LEAVER, wait="true", waitIndex=index).error == REFUSED)

    def test_an_old_password_stops_working(self):
        gateway = self.start()
        ctl("user add changer:old-secret", "--user", ROOT)
        ctl("user grant-role changer crowd", "--user", ROOT)
        self.assertEqual(gateway.get("/crowd/key", "changer:old-secret").status, 200)
        token = etcd.call("auth/authenticate", name="root", password="secret-of-root")["token"]
        change = b'{"name": "changer", "password": "new-secret"}'
        self.assertEqual(etcd.request("POST", "/v3/auth/user/changepw", change, {"Authorization": token}).status, 200)
        self.assertEqual(gateway.get("/crowd/key", "changer:old-secret").error, REFUSED)
        self.assertEqual(gateway.get("/crowd/key", "changer:new-secret").status, 200)

    def test_the_longest_idle_of_64_logins_makes_room(self):
        gateway = self.start()

        def has_to_log_in(login):
            before = count_logins()
            self.assertEqual(gateway.get("/crowd/key", login).status, 200)
            return count_logins() > before

        for login in *CROWD[:64], CROWD[0]:
            self.assertEqual(gateway.get("/crowd/key", login).status, 200)
        self.assertEqual(gateway.get("/crowd/key", "user1:wrong").error, REFUSED)
        self.assertTrue(has_to_log_in(CROWD[64]))
        self.assertEqual([has_to_log_in(login) for login in (CROWD[0], CROWD[2], CROWD[1])], [False, False, True])

        polls = [self.poll(gateway, "/crowd/news", login) for login in reversed(CROWD[:64])]
        self.assertEqual(gateway.get("/crowd/key", CROWD[64]).error, (500, 300))
        polls.pop().close()
        wait_until(lambda: gateway.put("/crowd/news", "news", CROWD[64]).status == 201)
        self.assertEqual({poll.answer().node["value"] for poll in polls}, {"news"})

    def test_no_password_reaches_the_log_or_an_answer(self):
        relay = self.relay()
        gateway = self.start("-vv", "--guest", endpoints=relay.url.replace("//", f"//{ALICE}@"))
        logins = [BOB, "bob:wrong-secret", ":lone-secret", "only-a-secret"]
        answers = [gateway.put("/bob/logged", login=login) for login in (None, *logins)]
        relay.go_down()
        answers += [gateway.get("/bob/logged", login) for login in (None, *logins)]
        self.assertEqual(gateway.stop(), 0)
        log = gateway.log.read_text()
        self.assertIn(str(relay.listener.getsockname()[1]), log)
        for secret in "secret", *map(encoded, [ALICE, *logins]):
            self.assertNotIn(secret, log + str([answer.body for answer in answers]))
