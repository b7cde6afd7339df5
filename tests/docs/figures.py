"""The README's headline figures are those that were measured last."""

from __future__ import annotations

import re
from collections.abc import Iterator

from documents import ROOT

# The README writes each figure in bold, which tells it from a version or a parameter.
HEADLINE = re.compile(r"\*\*(\d[\d.,]*)")
MEASURED = re.compile(r"<!-- figures: .*?<!-- end of figures -->", re.DOTALL)


def check() -> Iterator[str]:
    measured = set(re.findall(r"\d+(?:[.,]\d+)*", "".join(MEASURED.findall((ROOT / "docs/performance.md").read_text()))))
    headlines = HEADLINE.findall((ROOT / "README.md").read_text())
    if not headlines:
        yield "README.md has no figure in bold."
    for figure in headlines:
        if figure not in measured:
            yield f"README.md has the figure {figure}, which docs/performance.md lacks: copy the current one from there."
