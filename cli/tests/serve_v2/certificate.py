"""etcd gives a request without a token the rights of the gateway's certificate, which only a guest may have."""

from gateway import SCRATCH, Case, ctl, wait_until

REFUSED = (401, 110)
ALICE = "alice:secret-of-alice"
CA = str(SCRATCH / "ca.pem")
CERTIFICATE = str(SCRATCH / "gateway.pem")
OPTIONS = ["--cacert", CA, "--cert", CERTIFICATE]


def administer(line):
    ctl(line, "--cacert", CA, "--cert", str(SCRATCH / "root.pem"))


def setUpModule():
    for name in "root", "gateway", "alice":
        administer(f"user add {name}:secret-of-{name}")
        administer(f"role add {name}")
        administer(f"role grant-permission {name} --prefix readwrite /{name}/")
        administer(f"user grant-role {name} {name}")
        administer(f"put /{name}/key v")


class Certificate(Case):
    def setUp(self):
        self.addCleanup(administer, "auth disable")

    def without_guest(self):
        return [self.start(*OPTIONS), self.start(variables={"ETCDCTL_CACERT": CA, "ETCDCTL_CERT": CERTIFICATE})]

    def test_only_checked_passwords_pass(self):
        administer("auth enable")
        for gateway in self.without_guest():
            self.assertEqual(gateway.get("/alice/key", ALICE).status, 200)
            self.assertEqual(gateway.request("GET", "/health").status, 200)
            for login in None, ALICE, "gateway:wrong", "gateway:", ":secret", ":":
                answers = [gateway.get("/gateway/key", login), gateway.put("/gateway/key", login=login)]
                answers.append(gateway.get("/gateway/key", login, wait="true", waitIndex=1))
                self.assertEqual([answer.error for answer in answers], [REFUSED] * 3, login)

    def test_nobody_passes_while_authentication_is_off(self):
        gateways = self.without_guest()
        for gateway in gateways:
            for login in None, ALICE, "alice:wrong":
                self.assertEqual(gateway.get("/gateway/key", login).error, REFUSED, login)
        administer("auth enable")
        for gateway in gateways:
            for login in ALICE, "alice:wrong":
                self.assertEqual(gateway.get("/gateway/key", login).error, REFUSED, login)
            self.assertEqual(gateway.get("/alice/key", ALICE).status, 200)

    def test_the_guest_has_the_rights_of_the_certificate(self):
        administer("auth enable")
        gateway = self.start(*OPTIONS, "--guest")
        self.assertEqual(gateway.get("/gateway/key").status, 200)
        self.assertEqual(gateway.get("/alice/key").error, REFUSED)
        self.assertEqual(gateway.get("/alice/key", ALICE).status, 200)
        for login in ALICE, "gateway:wrong", "gateway:", ":secret":
            self.assertEqual(gateway.get("/gateway/key", login).error, REFUSED, login)

    def test_a_password_from_before_authentication_never_falls_back_to_the_guest(self):
        gateway = self.start(*OPTIONS, "--guest")
        for login in ALICE, "alice:wrong":
            self.assertEqual(gateway.get("/gateway/key", login).status, 200)
        administer("auth enable")
        for login in ALICE, "alice:wrong":
            wait_until(lambda login=login: gateway.get("/gateway/key", login).error == REFUSED)
        self.assertEqual(gateway.get("/alice/key", ALICE).status, 200)

    def test_a_guest_with_a_login_lends_it_to_no_caller(self):
        gateway = self.start(*OPTIONS, "--guest", variables={"ETCDCTL_USER": ALICE})
        self.assertEqual(gateway.get("/gateway/key", "alice:wrong").status, 200)
        administer("auth enable")
        # The certificate is not the guest here, so nobody may have its rights.
        wait_until(lambda: gateway.get("/gateway/key", "alice:wrong").error == REFUSED)
        self.assertEqual(gateway.get("/alice/key", "alice:wrong").error, REFUSED)


class Patience(Case):
    """The gateway takes up to 10 s to notice that authentication is off."""

    def test_a_known_caller_gains_nothing_when_authentication_goes_off_and_on(self):
        administer("auth enable")
        gateway = self.start(*OPTIONS)
        self.assertEqual(gateway.get("/alice/key", ALICE).status, 200)
        administer("auth disable")
        wait_until(lambda: gateway.get("/alice/key", ALICE).error == REFUSED)
        administer("auth enable")
        self.assertEqual(gateway.get("/gateway/key", ALICE).error, REFUSED)
        wait_until(lambda: gateway.get("/alice/key", ALICE).status == 200)
