"""The settings of Sphinx for `make docs`. packaging/site writes its input."""

project = html_title = "libetcd_client"
extensions = ["myst_parser"]
myst_heading_anchors = 4
smartquotes = False
# A fragment need not be a whole program in its language.
suppress_warnings = ["misc.highlighting_failure"]

html_theme = "furo"
html_static_path = html_css_files = ["site.css"]
html_copy_source = html_use_index = html_show_copyright = html_show_sphinx = False
# Excerpts are fetched with requests that a browser refuses without a server.
html_show_search_summary = False
