"""The README's headline figures are those that were measured last. Both documents write them in bold."""

from __future__ import annotations

import re
from collections.abc import Iterator

from documents import ROOT

HEADLINE = re.compile(r"\*\*(\d[^*]*)\*\*")
MEASURED = re.compile(r"<!-- figures: (.*?) -->(.*?)<!-- end of figures -->", re.DOTALL)


def check() -> Iterator[str]:
    parts = dict(MEASURED.findall((ROOT / "benches/README.md").read_text()))
    for name, text in parts.items():
        if not text.strip():
            yield f"benches/README.md has no figures for '{name}': `make figures` has not finished."
    headlines = HEADLINE.findall((ROOT / "README.md").read_text())
    if not headlines:
        yield "README.md has no figure in bold."
    for figure in set(headlines) - set(HEADLINE.findall("".join(parts.values()))):
        yield f"README.md says '{figure}', which is no headline of benches/README.md: copy the current one from there."
