#!/usr/bin/env python3
"""packaging/package_readme.py go|python|ruby

Prints a package's README for use outside the repository, where relative links lead nowhere: each becomes its text and a path.
"""

import posixpath
import re
import sys
from pathlib import Path

ROOT = Path(__file__).resolve().parents[1]
# Code comes first, so that nothing inside it is taken for a link.
CODE_OR_LINK = re.compile(r"```.*?```|`[^`]*`|\[(?P<text>[^\[\]]*)\]\((?!\w+:)(?P<file>[^()\s#]+)(?:#[^()\s]*)?\)", re.DOTALL)
NOTE = "Paths in parentheses are files of libetcd_client's source. A release tarball has `docs/` in `share/doc/libetcd_client`."


def package_readme(language: str) -> str:
    folder = f"bindings/{language}"

    def replace(found: re.Match[str]) -> str:
        if found["file"] is None:
            return found[0]
        return f"{found['text']} (`{posixpath.normpath(posixpath.join(folder, found['file']))}`)"

    text = CODE_OR_LINK.sub(replace, (ROOT / folder / "README.md").read_text(encoding="utf-8"))
    return text.replace("\n## ", f"\n{NOTE}\n\n## ", 1)


if __name__ == "__main__":
    if sys.argv[1:] not in (["go"], ["python"], ["ruby"]):
        sys.exit(__doc__)
    sys.stdout.buffer.write(package_readme(sys.argv[1]).encode())
