"""The pages of the site that are in no menu: the source of each example that a document links to, and the licences."""

from pathlib import PurePosixPath

from .header import ROOT

FOLDERS = ["examples-c", "docs/examples", "bindings"]
OTHER_FILES = ["docs/SECURITY.md", "LICENSE-MIT", "LICENSE-APACHE"]
# These suffixes are also names of their languages for Pygments.
SUFFIXES = [".c", ".h", ".cpp", ".hpp", ".py", ".go", ".rb", ".sh"]
# For Sphinx. Without the second line, a search for a function would find every program that calls it.
OUTSIDE_THE_MENU = "---\norphan: true\nno-search: true\n---\n\n"


def is_in_examples(path: str) -> bool:
    return any(PurePosixPath(path).is_relative_to(folder) for folder in FOLDERS)


def is_shown(path: str) -> bool:
    return path in OTHER_FILES or (is_in_examples(path) and (ROOT / path).exists())


def is_program(path: str) -> bool:
    return PurePosixPath(path).suffix in SUFFIXES and is_shown(path)


def file_for(path: str) -> str:
    """A folder's README stands for it."""
    return f"{path}/README.md" if (ROOT / path / "README.md").is_file() else path


def place_of(path: str) -> str:
    """Keeps the suffix, because the programs of one example differ only in that."""
    return path if path.endswith(".md") else f"{path}.md"


def markdown_of(path: str) -> str:
    """A document as it is, any other file as a block of code, and a folder as the list of its programs."""
    source = ROOT / path
    if source.is_dir():
        programs = [file.name for file in sorted(source.iterdir()) if file.suffix in SUFFIXES]
        return f"# {path}\n\n" + "".join(f"- [{name}]({source.name}/{name})\n" for name in programs)
    text = source.read_text(encoding="utf-8")
    if source.suffix == ".md":
        return text
    language = source.suffix[1:] if source.suffix in SUFFIXES else "text"
    return f"# {path}\n\n```{language}\n{text.rstrip()}\n```\n"
