"""The example of each section, from docs/man/examples.md, where `make check-docs` compiles them."""

import re

from .header import ROOT
from .sections import Section

SOURCE = "docs/man/examples.md"


def example_of(section: Section) -> tuple[str, str]:
    """Returns a sentence about the example, and its code."""
    found = re.search(rf"^## {section.page}\n\n([^\n]+)\n\n```c\n(.*?)\n```", (ROOT / SOURCE).read_text(), re.DOTALL | re.MULTILINE)
    if not found or f"{section.page}(" not in found[2]:
        raise SystemExit(f"{SOURCE}: add the heading {section.page}, a sentence, and an example that calls it.")
    return found[1], found[2]
