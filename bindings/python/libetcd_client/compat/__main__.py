"""Runs a Python program in which `import etcd3` and `import etcd` find the layers."""

import argparse
import importlib.util
import os
import runpy
import sys

from ._names import LAYERS, folder_of, install


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(
        prog="python -m libetcd_client.compat",
        usage="%(prog)s [--only NAME] [--children] (SCRIPT | -m MODULE) [ARGUMENT ...]\n       %(prog)s [--only NAME] --print-path",
        description=__doc__,
        allow_abbrev=False,
    )
    parser.add_argument("--only", choices=LAYERS, help="leave the other name as it is")
    parser.add_argument("--children", action="store_true", help="also in the interpreters that the program starts, by PYTHONPATH")
    parser.add_argument("--print-path", action="store_true", help="print the folder that does the same in PYTHONPATH, and run nothing")
    parser.add_argument("-m", dest="is_module", action="store_true", help="the program is a module, as in `python -m`")
    parser.add_argument("program", nargs=argparse.REMAINDER, help="a script or a module, and its arguments")
    return parser


def _is_module(name: str) -> bool:
    try:
        return importlib.util.find_spec(name) is not None
    except ModuleNotFoundError:
        return False


def main() -> None:
    parser = _parser()
    arguments = parser.parse_args()
    names = [arguments.only] if arguments.only else []
    if arguments.print_path:
        if arguments.program:
            parser.error("--print-path runs no program; leave one of the two out")
        print(folder_of(*names))
        return
    if not arguments.program:
        parser.error("name a script, or -m and a module")
    program = arguments.program[0]
    if not (arguments.is_module or sys.flags.isolated or getattr(sys.flags, "safe_path", False)):
        # As Python does for a script: its own folder comes first, in place of the current one.
        sys.path[0] = os.path.dirname(os.path.realpath(program))
    install(*names, children=arguments.children)
    sys.argv = arguments.program

    if arguments.is_module:
        if not _is_module(program):
            parser.error(f"there is no module {program!r}")
        runpy.run_module(program, run_name="__main__", alter_sys=True)
        return
    if not os.path.exists(program):
        parser.error(f"there is no script {program!r}; for a command in PATH, give its whole path")
    runpy.run_path(program, run_name="__main__")


if __name__ == "__main__":
    main()
