"""Moments that a thread or the garbage collector picks only now and then."""

import gc
import unittest

from libetcd_client import _library
from libetcd_client._library import lib


class Lifetimes(unittest.TestCase):
    def test_a_finalizer_finds_null_in_a_handle_that_was_collected_with_it(self):
        """The finalizers of a cycle, such as a dropped task's coroutine and its future, run in any order."""

        class User:
            def __del__(self):
                seen.append(self.handle.value)

        seen, handle, user = [], lib.etcd_context_new(None), User()
        user.handle, user.cycle = handle, user
        handle.__del__()
        del handle, user
        gc.collect()
        self.assertEqual([None], seen)

    def test_no_thread_can_get_a_function_before_it_has_its_types(self):
        """Without them ctypes cuts pointers to 32 bits."""
        published = []

        class Observed(_library._Quick):
            def __setattr__(self, name, value):
                if name == "etcd_kv_response_packed":
                    published.append((value.restype, value.argtypes))
                super().__setattr__(name, value)

        function = Observed(lib._name).etcd_kv_response_packed
        self.assertEqual([(lib.etcd_kv_response_packed.restype, function.argtypes)], published)
