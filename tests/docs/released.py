"""Runs the examples of a release in every language: scripts/check-released calls it with their folder, and one for what is compiled."""

import sys
from pathlib import Path

import examples
import languages


def main() -> None:
    folders = sorted(Path(sys.argv[1]).iterdir())
    complaints = list(examples.check_programs(folders, Path(sys.argv[2])))
    complaints += [f"Left out: {reason}" for reason in sorted(languages.skipped)]
    if complaints:
        sys.exit("\n".join(complaints))
    print(f"{languages.counted['examples']} programs print what they should.")


main()
