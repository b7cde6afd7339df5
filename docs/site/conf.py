"""The settings of Sphinx for `make docs`. scripts/generate/site writes its input."""

import re
from typing import Any

project = html_title = "libetcd_client"
extensions = ["myst_parser", "sphinx_inline_tabs"]
myst_heading_anchors = 4
smartquotes = False
# A fragment need not be a whole program in its language.
suppress_warnings = ["misc.highlighting_failure"]

html_theme = "furo"
html_css_files = ["site.css"]
html_js_files = ["language.js", "search.js"]
html_static_path = html_css_files + html_js_files
html_copy_source = html_use_index = html_show_copyright = html_show_sphinx = False
# Excerpts are fetched with requests that a browser refuses without a server.
html_show_search_summary = False


def mark_breaks(_app: Any, _page: str, _template: str, context: dict[str, Any], _tree: Any) -> None:
    """Lets a name wrap after an underscore. site.css allows that only in tables on a phone."""
    if "body" in context:
        context["body"] = re.sub(r'<span class="pre">[^<]*', lambda name: re.sub(r"(?<=\w_)", "<wbr>", name[0]), context["body"])


def setup(app: Any) -> None:
    app.connect("html-page-context", mark_breaks)
