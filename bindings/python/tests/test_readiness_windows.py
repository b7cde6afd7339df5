"""How an event loop is woken on Windows. On other systems a queue's descriptor stands in for its event object."""

import asyncio
import ctypes
import importlib.util
import itertools
import select
import sys
import threading
from collections.abc import Iterator
from contextlib import closing, suppress
from types import SimpleNamespace
from unittest import mock

import pytest
from libetcd_client import AsyncClient, _loop_queue
from libetcd_client._library import lib

from tests.cluster import endpoints
from tests.tracer import Interrupt, Tracer
from tests.v3.support import WAIT, until


def wait_for_descriptor(descriptor: int, _milliseconds: int) -> int:
    readable = select.poll()
    readable.register(descriptor, select.POLLIN)
    readable.poll()
    return 0


@pytest.fixture(autouse=True)
def _as_on_windows(monkeypatch: pytest.MonkeyPatch) -> None:
    if sys.platform == "win32":
        return
    specification = importlib.util.find_spec("libetcd_client._readiness_windows")
    assert specification is not None and specification.loader is not None
    module = importlib.util.module_from_spec(specification)
    kernel32 = SimpleNamespace(WaitForSingleObject=wait_for_descriptor)
    with mock.patch.object(sys, "platform", "win32"), mock.patch.object(ctypes, "WinDLL", return_value=kernel32, create=True):
        specification.loader.exec_module(module)
    monkeypatch.setattr(module, "lib", SimpleNamespace(etcd_queue_handle=lib.etcd_queue_fd, etcd_queue_wakeup=lib.etcd_queue_wakeup))
    monkeypatch.setattr(_loop_queue, "add_reader", module.add_reader)
    monkeypatch.setattr(_loop_queue, "remove_reader", module.remove_reader)


@pytest.fixture
def loop() -> Iterator[asyncio.AbstractEventLoop]:
    with closing(asyncio.new_event_loop()) as new:
        yield new


def ask(loop: asyncio.AbstractEventLoop, client: AsyncClient) -> None:
    loop.run_until_complete(asyncio.wait_for(client.server_version(), WAIT))


def waiting_threads() -> list[threading.Thread]:
    return [thread for thread in threading.enumerate() if thread.name == "etcd-readiness"]


def test_the_client_answers_wherever_an_interrupt_has_come(loop: asyncio.AbstractEventLoop) -> None:
    client = AsyncClient(endpoints())
    ask(loop, client)
    for step in itertools.count():
        call = loop.create_task(client.server_version())
        # The call starts before the tracing does, so the first steps are those of its wake-up.
        loop.call_soon(loop.stop)
        loop.run_forever()
        tracer = Tracer(step, signals_only=True)
        with suppress(Interrupt), tracer:
            loop.run_until_complete(call)
        ask(loop, client)
        call.cancel()
        loop.run_until_complete(asyncio.gather(call, return_exceptions=True))
        if not tracer.raised:
            break
    assert step > 0
    loop.run_until_complete(client.close())
    until(lambda: not waiting_threads())


@pytest.mark.filterwarnings("ignore::ResourceWarning")
def test_a_dropped_client_leaves_no_thread_after_its_loop_is_closed(loop: asyncio.AbstractEventLoop) -> None:
    client = AsyncClient(endpoints())
    ask(loop, client)
    assert waiting_threads()
    loop.close()
    del client
    until(lambda: not waiting_threads())
