"""A signal's handler may raise, or call the client, in the middle of a call."""

import itertools
import signal
import sys
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from tempfile import TemporaryDirectory
from types import FrameType
from typing import Any

from tests.cluster import SilentServer
from tests.tracer import PACKAGE, Interrupt, Tracer
from tests.v3.support import V3Test, program


@contextmanager
def at_each_line(handler: Callable[[], object]) -> Iterator[None]:
    """Runs `handler` between the lines of the package, on the same thread, as a signal would."""

    def trace(frame: FrameType, _event: str, _argument: object) -> Any:
        if not frame.f_code.co_filename.startswith(PACKAGE):
            return None
        handler()
        return trace

    sys.settrace(trace)
    try:
        yield
    finally:
        sys.settrace(None)


class Raising(V3Test):
    def test_ctrl_c_ends_a_call_that_has_no_asynchronous_form(self) -> None:
        source = "from libetcd_client import Client; Client({0!r}).maintenance.snapshot({0!r}, {1!r})"
        with TemporaryDirectory() as folder, SilentServer() as server, program(source.format(server.url, folder + "/db")) as child:
            server.accept()
            child.send_signal(signal.SIGINT)
            self.assertIn("KeyboardInterrupt", child.stdout.read())

    def test_no_interrupt_turns_the_hook_off(self) -> None:
        """Interrupts every instruction until the first half of the hook is over, because the sample of a sweep would miss a short gap."""
        begun, ended = [], []
        kv = self.new_client(hook=lambda call: begun.append(call) or ended.append).kv
        for step in itertools.count():
            ended.clear()
            tracer = Tracer(step, signals_only=False)
            with suppress(Interrupt), tracer:
                kv.get("a")
            if ended:
                break
            begun.clear()
            kv.get("a")
            self.assertEqual(1, len(begun), tracer.places)
        self.assertTrue(tracer.raised, "nothing was traced")


class Calling(V3Test):
    def test_a_call_in_a_handler_leaves_the_outer_call_its_report(self) -> None:
        ended = {}
        client = self.new_client(hook=lambda _: lambda call: ended.update({call.operation: call}))
        with at_each_line(lambda: client.kv.get("a")):
            client.kv.put("a", "1")
        for call in ended["kv_get"], ended["kv_put"]:
            self.assertEqual(1, call.attempts, call.operation)
            self.assertIn(call.endpoint, client.endpoints)

    def test_a_lookup_in_a_handler_leaves_the_outer_lookup_its_value(self) -> None:
        self.kv.put_many({"a": "outer", "b": "inner"})
        inner = set()
        with self.client.mirror("") as mirror:
            mirror.wait(0)
            with at_each_line(lambda: inner.add(mirror["b"])):
                outer = mirror["a"]
        self.assertEqual((b"outer", {b"inner"}), (outer, inner))
