"""Runs the programs of README.md and the guide's service for gunicorn, with this test's endpoints and namespace."""

import re
import signal
import subprocess
from contextlib import suppress
from pathlib import Path

from tests.cluster import endpoints
from tests.v3.support import V3Test, program


class Readme(V3Test):
    def setUp(self) -> None:
        super().setUp()
        readme = (Path(__file__).parents[2] / "README.md").read_text(encoding="utf-8")
        guide = (Path(__file__).parents[4] / "docs/guide/threads-and-fork.md").read_text(encoding="utf-8")
        readme = guide + readme
        readme = readme.replace('"http://127.0.0.1:2379"', f"{endpoints()!r}, namespace={self.namespace!r}, request_timeout=60")
        readme = readme.replace("wait(0, timeout=5)", "wait(0, timeout=60)")
        programs = re.findall(r"```python\n(.*?)```", readme, re.DOTALL)
        self.service, self.first, update, self.lock, self.election, self.configuration, self.aio, hook, self.keys = programs
        self.recipes = [update, hook]

    def interrupt(self, child: subprocess.Popen[str]) -> None:
        """Repeats Ctrl-C, because one that arrives in a finalizer of the standard library is lost."""
        while child.poll() is None:
            child.send_signal(signal.SIGINT)
            with suppress(subprocess.TimeoutExpired):
                child.wait(10)
        self.assertIn(child.returncode, (-signal.SIGINT, 1))
        self.assertIn("KeyboardInterrupt", child.stdout.read())

    def test_the_short_programs_print_their_results(self) -> None:
        for source, expected in (self.first, "b'hello'"), (self.lock, "run 1"), (self.aio, "put b'jobs/1' b'new'"), (self.keys, "bar"):
            with program(source) as child:
                self.assertEqual((expected + "\n", 0), (child.stdout.read(), child.wait()))

    def test_updates_and_the_hook_print_their_results(self) -> None:
        with program("\n".join(self.recipes)) as child:
            self.assertRegex(child.stdout.read(), r"\Ab'1'\n90\nkv_put ETCD_OK 1 http\S+ [\d.]+ s\n\Z")

    def test_the_service_answers_before_and_after_a_fork(self) -> None:
        visit = "print(app({'REMOTE_ADDR': 'me'}, lambda *_: None))\n"
        fork = "import warnings; warnings.simplefilter('ignore'); os.fork() and os.wait()\n"
        with program(self.service + visit + fork + visit) as child:
            self.assertEqual("[b'hello']\n" * 3, child.stdout.read())

    def test_the_leader_campaigns_again_after_a_loss_and_ends_on_ctrl_c(self) -> None:
        with program(self.election) as child:
            self.assertIn("leading\n", child.stdout)
            self.kv.delete("scheduler/", prefix=True)
            self.assertIn("leading\n", child.stdout)
            self.interrupt(child)

    def test_the_configuration_reloads_and_ends_on_ctrl_c(self) -> None:
        with program(self.configuration) as child:
            self.assertEqual("workers: 4\n", child.stdout.readline())
            self.kv.put("config/workers", "8")
            self.assertIn("workers: 8\n", child.stdout)
            self.interrupt(child)
