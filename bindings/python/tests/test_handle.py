import gc
import inspect
import re
import sys
import unittest
from pathlib import Path

from libetcd_client._handle import Handle, handle_type
from libetcd_client._library import lib, quick_lib
from libetcd_client._signatures import SIGNATURES


class Handles(unittest.TestCase):
    def test_a_handle_is_null_once_it_is_freed(self) -> None:
        freed = []
        with handle_type(lambda pointer: freed.append(pointer.value))(8) as handle:
            handle.free()
        self.assertIsNone(handle.value)
        del handle
        self.assertEqual([8, None, None], freed)

    def test_the_finalizer_runs_no_python_code_that_could_swallow_ctrl_c(self) -> None:
        freed, events = [], []
        handle = handle_type(freed.append)(8)
        gc.collect()
        sys.setprofile(lambda _frame, event, _argument: events.append(event))
        del handle
        sys.setprofile(None)
        self.assertEqual([None], [handle.value for handle in freed])
        self.assertNotIn("call", events)

    def test_a_debugger_that_shows_a_handle_does_not_free_it(self) -> None:
        handle = lib.etcd_context_new(None)
        inspect.getmembers(handle)
        self.assertTrue(handle)

    def test_each_pointer_that_the_caller_owns_comes_as_a_handle_of_its_type(self) -> None:
        header = (Path(__file__).parents[3] / "include/etcd_client.h").read_text(encoding="utf-8")
        owned = {name: kind for kind, name in re.findall(r"ETCD_API\s+struct (etcd_\w+) \*(etcd_\w+)\(", header)}
        self.assertIn("etcd_kv_get_async", owned)
        del owned["etcd_future_call"]  # it is part of its future
        for name in SIGNATURES:
            for result in getattr(lib, name).restype, getattr(quick_lib, name).restype:
                steps = vars(result).values() if inspect.isclass(result) and issubclass(result, Handle) else ()
                frees = [step.fget.__name__ for step in steps if getattr(getattr(step, "fget", None), "__name__", "").endswith("_free")]
                self.assertEqual([f"{owned[name]}_free"] if name in owned else [], frees, name)
