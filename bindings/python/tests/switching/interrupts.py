"""Interrupts a call of a layer at each of its steps in turn."""

import gc
import itertools
import sys
from contextlib import suppress


def _is_in_layer(frame):
    return frame is not None and frame.f_globals.get("__name__", "").startswith("libetcd_client.compat.")


def _is_step(frame, event):
    """Where Python runs signal handlers: as a function begins, and after C. A call that leaves the layer may also fail at its end."""
    if event == "c_return":
        return _is_in_layer(frame)
    if event == "call":
        return _is_in_layer(frame.f_back)
    return event == "return" and _is_in_layer(frame.f_back) and not _is_in_layer(frame)


def at_each_step(call, before=lambda: None):
    """Yields after each interrupted run of `call`, and ends with a run that has no such step. `before` prepares each run."""
    for number in itertools.count():
        steps, has_ended = itertools.count(), False

        def interrupt(frame, event, _, number=number, steps=steps):
            # Python discards what a generator raises while it is dropped.
            if _is_step(frame, event) and frame.f_code.co_name != "<genexpr>" and next(steps) == number:
                raise KeyboardInterrupt

        before()
        with suppress(KeyboardInterrupt):
            gc.disable()  # a finalizer of somebody else's garbage would count as a step
            sys.setprofile(interrupt)
            try:
                call()
            finally:
                sys.setprofile(None)
                gc.enable()
            has_ended = True
        if has_ended:
            assert 5 < next(steps) <= number, "the interrupt was swallowed, or no step was found"
            return
        yield
