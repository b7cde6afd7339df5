"""Blocks in C and C++. A complete program is compiled, linked and run; of its output, that is compared which the document
shows. Definitions are compiled as a file, and anything else as the body of a function; both may use what fragment.h or fragment.hpp has."""

import hashlib
import os
import re
import shlex
import threading
from functools import cache

from documents import ROOT
from processes import outcome_of

HERE = ROOT / "tests" / "docs"
WARNINGS = ["-Wall", "-Wextra", "-pedantic", "-Werror"]
# A fragment may show a function or a variable that it does not use.
OF_FRAGMENTS = ["-Wno-unused", "-fsyntax-only"]
# What a fragment may use.
FRAGMENT = {"c": "fragment.h", "cpp": "fragment.hpp"}
COMPILERS = {
    "c": (os.environ.get("CC", "gcc"), "-std=c23", "-D_GNU_SOURCE"),
    "cpp": (os.environ.get("CXX", "g++"), "-std=c++23"),
}
# Programs of different pages may use the same keys.
ONE_AT_A_TIME = threading.Lock()


@cache
def flags_of(packages):
    status, output = outcome_of(["pkg-config", "--cflags", "--libs", *packages])
    if status != 0:
        raise SystemExit(f"pkg-config: {output}")
    return shlex.split(output)


def check(block, directory):
    if re.search(r"^int main\(", block.text, re.MULTILINE):
        return check_program(block, directory)
    return check_fragment(block, directory)


def source_file(block, directory, text):
    name = hashlib.sha256(block.place.encode()).hexdigest()[:16]
    path = directory / f"{name}.{block.tag}"
    path.write_text(text)
    return path


def compile_block(block, path, *arguments):
    packages = ("etcd_client", *block.marks.get("needs", "").split())
    folder = (ROOT / block.marks["from"]).parent if "from" in block.marks else HERE / "peers"
    command = [*COMPILERS[block.tag], *WARNINGS, "-I", str(folder), str(path), *arguments, *flags_of(packages)]
    status, output = outcome_of(command)
    if status != 0:
        yield f"{block.place}: does not compile:\n{output}"


def check_program(block, directory):
    # The line numbers of messages are those of the document.
    path = source_file(block, directory, f'#line {block.line + 1} "{block.file}"\n{block.text}\n')
    program = path.with_suffix("")
    complaints = list(compile_block(block, path, "-pthread", "-o", str(program)))
    if not complaints and "peer" not in block.marks:
        with ONE_AT_A_TIME:
            status, output = outcome_of([str(program)])
        if status != 0:
            complaints.append(f"{block.place}: ended with {status}:\n{output}")
        elif block.output is not None and without_chance(output.strip()) != without_chance(block.output.strip()):
            complaints.append(f"{block.place}: the document says\n{block.output}\nand it prints\n{output}")
    return complaints


def without_chance(output):
    """Indexes and the cluster's id depend on what happened before."""
    return re.sub(r"\b(\w*[iI]ndex|cluster) [0-9a-f]+", r"\1 N", output)


def check_fragment(block, directory):
    lines = block.text.split("\n")
    includes = [line for line in lines if line.startswith("#include")]
    # Each line stays where it was, so that messages have the right number.
    rest = "\n".join("" if line.startswith("#include") else line for line in lines)
    given = block.marks.get("given", "")
    own = [] if "peer" in block.marks else [f'#include "{HERE / FRAGMENT[block.tag]}"']
    before = "\n".join([*includes, *own, given])
    text = f'#line {block.line + 1} "{block.file}"\n{rest}\n'
    if not is_a_file(rest):
        text = f"int fragment(void);\nint fragment(void)\n{{\n{text}    return 0;\n}}\n"
    return compile_block(block, source_file(block, directory, f"{before}\n{text}"), *OF_FRAGMENTS)


def is_a_file(text):
    """Whether the block defines functions: a body begins with a brace at the beginning of a line."""
    return re.search(r"^\{", text, re.MULTILINE) is not None
