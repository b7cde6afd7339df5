"""The etcdc command of a wheel: runs the program, which has to stay beside its library.

This module is outside libetcd_client because importing that package would slow down every start.
"""
import os
import signal
import sys


def main() -> None:
    # Python ignores these signals, and etcdc would inherit that.
    for number in signal.SIGPIPE, signal.SIGXFSZ:
        signal.signal(number, signal.SIG_DFL)
    os.execv(os.path.join(os.path.dirname(__file__), "libetcd_client", "etcdc"), sys.argv)
