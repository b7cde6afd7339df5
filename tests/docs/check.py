"""Checks what the documentation shows: scripts/check-docs calls it with a directory for what is compiled, and the documents.

With --texts, it checks only what needs neither the library nor an etcd.
"""

import os
import sys
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import documents
import examples
import first_program
import languages
import links
import names


def checks_of_code(files, directory):
    # The longest job comes first, so that the others run beside it.
    checks = [(examples.check_programs, ([examples.FOLDER / name for name in examples.shown_by(files)], directory))]
    checks += [(languages.check, (block, directory)) for file in files for block in documents.blocks_of(file)]
    if "README.md" in files:
        checks += [(first_program.check, (directory,))]
    return checks


def main():
    files = sys.argv[2:] or documents.all_of_them()
    checks = [] if sys.argv[1] == "--texts" else checks_of_code(files, Path(sys.argv[1]))
    checks += [(check, (file,)) for file in files for check in (links.check, names.check, documents.check_indented, examples.check_links)]
    checks += [(documents.check_index, ()), (examples.check_complete, ())]

    # Compilers and programs are what takes the time, each on a processor of its own.
    with ThreadPoolExecutor(os.cpu_count()) as pool:
        # Most checks are generators, which do their work only when they are read.
        results = [pool.submit(list, check(*arguments)) for check, arguments in checks]
        complaints = [complaint for result in results for complaint in result.result()]
    for skipped in sorted(languages.skipped):
        print(f"SKIPPED: {skipped}", file=sys.stderr)
    for complaint in complaints:
        print(complaint)
    counts = ", ".join(f"{count} {tag}" for tag, count in sorted(languages.counted.items()))
    print(f"{len(files)} documents, blocks: {counts or 'none'}; {len(complaints)} complaints")
    sys.exit(bool(complaints))


main()
