"""The README's commands compile and run a program in a fresh clone, with a library that is installed elsewhere."""

import shlex

from documents import ROOT, blocks_of
from processes import outcome_of


def check(directory):
    (block,) = (block for block in blocks_of("README.md") if block.tag == "sh" and "gcc " in block.text)
    clone = directory / "fresh-clone"
    clone.mkdir()
    (clone / "examples-c").symlink_to(ROOT / "examples-c")
    # The first line names the library's prefix, which scripts/check-docs has done already.
    commands = block.text.partition("\n")[2]
    status, output = outcome_of(["bash", "-e"], input=f"cd {shlex.quote(str(clone))}\n{commands}")
    if status != 0 or "The key /foo has the value bar" not in output:
        yield f"{block.place}: these commands fail in a fresh clone:\n{output}"
