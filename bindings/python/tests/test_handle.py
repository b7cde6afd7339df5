import gc
import sys
import unittest

from libetcd_client._handle import Handle


class Handles(unittest.TestCase):
    def test_a_handle_is_freed_once_and_is_null_afterwards(self) -> None:
        freed = []
        with Handle(lambda pointer: freed.append(pointer.value), 8) as handle:
            handle.free()
        self.assertIsNone(handle.value)
        del handle
        self.assertEqual([8], freed)

    def test_the_finalizer_runs_no_python_code_that_could_swallow_ctrl_c(self) -> None:
        freed, events = [], []
        handle = Handle(freed.append, 8)
        gc.collect()
        sys.setprofile(lambda _frame, event, _argument: events.append(event))
        del handle
        sys.setprofile(None)
        self.assertEqual(1, len(freed))
        self.assertNotIn("call", events)
