"""What is done with a block of each language."""

import json
import re
import shutil
import textwrap
from collections import Counter

import c_blocks
from documents import ROOT
from processes import outcome_of

from documentation import tabs

# What could not be checked here, and why; how many blocks of each language there were.
skipped = set()
counted = Counter()


def check(block, directory):
    counted[block.tag] += 1
    if "from" in block.marks:
        yield from check_excerpt(block)
    if block.tag not in CHECKS:
        known = ", ".join(sorted(CHECKS))
        what = f"the language {block.tag!r}, which scripts/check-docs does not know" if block.tag else "no language"
        yield f"{block.place}: a block with {what}: {known}."
    else:
        yield from CHECKS[block.tag](block, directory)


def check_excerpt(block):
    """The block is word for word in a file that other tests compile and run. The body of a function may lack its indentation."""
    source = ROOT / block.marks["from"]
    if not source.is_file():
        yield f"{block.place}: there is no {block.marks['from']}."
    elif not any(textwrap.indent(block.text.strip("\n"), indent) in source.read_text() for indent in ("", "    ", "\t")):
        yield f"{block.place}: this is not what {block.marks['from']} says."


def is_there(tool, what):
    if shutil.which(tool):
        return True
    skipped.add(f"blocks in {what}: there is no {tool} here.")
    return False


def parse_with(tool, what, *arguments):
    """A checker that gives the text to a program, which only parses it."""

    def check_block(block, _directory):
        if is_there(tool, what):
            status, output = outcome_of([tool, *arguments], input=block.text + "\n")
            if status != 0:
                yield f"{block.place}: {output}"

    return check_block


def check_python(block, _directory):
    try:
        compile(block.text, block.place, "exec")
    except SyntaxError as error:
        yield f"{block.place}: {error}"


def check_json(block, _directory):
    try:
        json.loads(block.text)
    except ValueError as error:
        yield f"{block.place}: {error}"


def check_text(_block, _directory):
    """Output: compared where the program in front of it is run."""
    return ()


def check_c(block, directory):
    for package in block.marks.get("needs", "").split():
        status, _ = outcome_of(["pkg-config", "--exists", package])
        if status != 0:
            skipped.add(f"{block.place}: pkg-config does not find {package}.")
            return
    # examples.py runs these, in every language.
    if block.marks.get("from", "").startswith(tabs.FOLDER):
        return
    # An excerpt of a program stands in the midst of things that only the program has.
    if "from" in block.marks and not re.search(r"^int main\(", block.text, re.MULTILINE):
        return
    yield from c_blocks.check(block, directory)


def check_only_as_excerpt(block, _directory):
    if "from" not in block.marks:
        yield f"{block.place}: a block in {block.tag} has to be an excerpt of a file that a test uses (<!-- from: FILE -->)."


CHECKS = {
    "c": check_c,
    "cpp": check_c,
    "sh": parse_with("bash", "sh", "-n"),
    "go": parse_with("gofmt", "go", "-e"),
    "ruby": parse_with("ruby", "ruby", "-wc"),
    "python": check_python,
    "json": check_json,
    "text": check_text,
    "rust": check_only_as_excerpt,
    "cmake": check_only_as_excerpt,
    "meson": check_only_as_excerpt,
}
