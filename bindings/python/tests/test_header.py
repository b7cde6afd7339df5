"""The package has everything that the header has."""

import re
import unittest
from pathlib import Path

import libetcd_client
from libetcd_client._signatures import SIGNATURES

# A blocking function whose _async form is used needs no entry.
NOT_USED = {
    r"error_is_(key_not_found|canceled|deadline|cluster)": "the class of the exception says it",
    r"error_detail(_in)?": "Error.endpoints has the list",
    r"error_message": "its advice names C functions",
    r"node_\w+|response_(action(_name)?|index|cluster_id|(prev_)?node|more_follow|was_resent|json)": "etcd_response_packed has it",
    r"kv_response_get|kv_events_(type|kv)": "read from the packed block",
    r"(response|kv_response|kv_events)_clone": "results are immutable copies",
    r"call_(status|error|set_data|data)": "the hook runs around the call, where Python knows all this",
    r"config_set_hook": "the futures are lazy, so that no hook runs inside a callback",
    r"lock_(acquire|try)(_async)?|client_(try_)?lock(_async)?": "the forms with flags do the same, under the same names",
    r"queue_run_pending": "one thread or loop serves each queue, and its wakeups are for that one",
    r"client_auto_sync": "start_auto_sync does it without occupying a thread",
    r"config_set_log": "a slow handler would stop the library's thread",
    r"(config|context|queue|kv_txn|\w+_options)_free": "the result type of its constructor calls it",
    r"kv_(update|transact|change_put|change_delete)": "the loop is in Python, so that Ctrl-C, exceptions and coroutines work",
    r"config_(add_\w+|set_(?!log|hook|lazy|dialer)\w+)": "etcd_config_set does it, and gives a reason",
    r"lock_acquire_for_lease": "it serves the replacement for etcd-cpp-apiv3",
    r"watcher_options_set_(skip|linger_ms)": "they serve the replacement for python-etcd",
    r"config_read_env": "etcd_config_fill_from_env keeps the arguments",
    r"config_set_dialer": "only C, C++ and Go have a dialer",
    r"error_system_code": "Python has no dialer, and the message names the system's error",
    r"env_variable": "os.environ does it",
    r"client_from_env": "from_env also takes settings",
    r"(kv_)?watcher_start": "a watcher is an iterator",
}


def public(kind: type) -> set[str]:
    return {name for name in dir(kind) if not name.startswith("_")}


class Header(unittest.TestCase):
    def test_every_function_is_used_or_has_a_reason(self) -> None:
        sources = (path.read_text(encoding="utf-8") for path in Path(libetcd_client.__file__).parent.glob("*.py"))
        used = {name for source in sources for name in re.findall(r"lib\.(etcd_\w+)", source)}
        unused = {name for name in SIGNATURES if not {name, name + "_async"} & used}
        excused = {name for name in SIGNATURES if re.fullmatch(f"etcd_({'|'.join(NOT_USED)})", name)}
        self.assertEqual(excused, unused)
        self.assertLessEqual(used - set(SIGNATURES), {"etcd_queue_handle"}, "the header has no such function")

    def test_blocking_and_asyncio_classes_have_the_same_names(self) -> None:
        for name in libetcd_client.__all__:
            if name.startswith("Async"):
                self.assertEqual(public(getattr(libetcd_client, name.removeprefix("Async"))), public(getattr(libetcd_client, name)), name)
