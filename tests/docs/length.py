"""The manual stays short enough to be read."""

from __future__ import annotations

from collections.abc import Iterator

from documents import ROOT

MOST_PAGES = 38
MOST_WORDS = 45_000
# Nobody reads these from top to bottom.
REFERENCE = {"docs/guide/messages.md", "docs/guide/settings.md", "docs/man/examples.md"}


def check() -> Iterator[str]:
    pages = list(ROOT.glob("docs/**/*.md"))
    words = sum(len(page.read_text().split()) for page in pages if page.relative_to(ROOT).as_posix() not in REFERENCE)
    if len(pages) > MOST_PAGES:
        yield f"docs/ has {len(pages)} pages, and may have {MOST_PAGES}: merge some."
    if words > MOST_WORDS:
        yield f"docs/ has {words} words apart from the reference, and may have {MOST_WORDS}: cut what is repeated."
