"""Raises an interrupt at a chosen step of the package's code, by the interpreter's tracing."""

import dis
import os
import sys
from functools import partial

import libetcd_client

PACKAGE = os.path.dirname(libetcd_client.__file__)
BLOCK_METHODS = "__enter__", "__exit__", "__aenter__", "__aexit__"
FINALIZER = "_warn"  #: of what was dropped without a close; Python discards whatever a finalizer raises
AWAIT_GOES_ON = "JUMP_BACKWARD_NO_INTERRUPT"


def is_call(instruction):
    return instruction.startswith("CALL") and "INTRINSIC" not in instruction


class Interrupt(KeyboardInterrupt):
    pass


class _FrameTrace(partial):
    """Python ends all tracing when a trace function raises, and then drops that function. So its finalizer can begin again."""

    again = None

    def __del__(self):
        if self.again is not None:
            self.again()


class Tracer:
    """A step is an instruction, or with `signals_only` a place where Python handles signals: the start of a function, the end of
    a call, and the turn of a loop. A second interrupt comes at the `second` such place after the first.

    There is no interrupt from the hand-over of a result to its assignment. That stretch has to be free of such places.
    """

    def __init__(self, first, second=None, *, signals_only):
        self.raised, self.places, self.in_hand_over = [], [], None
        self.is_within_handlers = True  #: whether the package had a chance to clean up
        self._left, self._second, self._signals_only = first, second, signals_only
        self._previous = {}

    def __enter__(self):
        self._is_on = True
        sys.settrace(self._on_call)

    def __exit__(self, *_):
        self._is_on = False
        sys.settrace(None)

    def _on_call(self, frame, _event, _argument):
        if self._left is not None and frame.f_code.co_filename.startswith(PACKAGE) and frame.f_code.co_name != FINALIZER:
            frame.f_trace = _FrameTrace(self._on_step)
            frame.f_trace_opcodes, frame.f_trace_lines = True, False
            self._previous[id(frame)] = "start"
            return frame.f_trace
        return None

    def _on_step(self, frame, event, _argument):
        if event == "exception":
            self._previous[id(frame)] = ""  # the call has not ended, but failed
        if event != "opcode" or not self._is_on or self._left is None:
            return
        name, previous = dis.opname[frame.f_code.co_code[frame.f_lasti]], self._previous.get(id(frame), "")
        self._previous[id(frame)] = name
        if self.in_hand_over is not None:
            if name == "JUMP_BACKWARD" or is_call(name):
                self.in_hand_over.append(name)
            return
        is_start = previous == "start" and name != AWAIT_GOES_ON
        takes_signals = is_start or is_call(previous) or name == "JUMP_BACKWARD"
        if takes_signals or not self._signals_only:
            self._left -= 1
        if self._left < 0:
            self.is_within_handlers = takes_signals and not self.raised and not (is_start and frame.f_code.co_name in BLOCK_METHODS)
            self._interrupt(frame, name)
        if name == "DELETE_SUBSCR" and frame.f_code.co_name.startswith("deliver"):
            self.in_hand_over = []

    def _interrupt(self, frame, name):
        self._left, self._second, self._signals_only = self._second, None, True
        self._previous[id(frame)] = ""
        self.places.append(f"{os.path.basename(frame.f_code.co_filename)}:{frame.f_lineno} {name}")
        self.raised.append(len(self.raised))
        if self._left is not None:
            frame.f_trace.again = partial(self._resume, frame)
        raise Interrupt(self.raised[-1])

    def _resume(self, frame):
        frame.f_trace = _FrameTrace(self._on_step)
        sys.settrace(self._on_call)
