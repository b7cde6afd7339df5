"""The lists of methods in the packages' READMEs. Each stands between `<!-- methods: FILE... -->` and `<!-- end -->`."""

import ast
import re
from collections.abc import Callable, Iterator

from documentation.header import ROOT

LIST = re.compile(r"(?P<opening><!-- methods: (?P<files>.+?) -->).*?(?P<closing><!-- end -->)")


def files() -> dict[str, str]:
    packages = [("go", "etcd", go_methods), ("python", "libetcd_client", python_methods), ("ruby", "lib/etcd_client", ruby_methods)]
    return {f"bindings/{language}/README.md": readme(language, folder, methods) for language, folder, methods in packages}


def readme(language: str, folder: str, methods: Callable[[str], Iterator[str]]) -> str:
    package = ROOT / "bindings" / language

    def listed(found: re.Match[str]) -> str:
        names = []
        for file in found["files"].split():
            public = [name for name in methods((package / folder / file).read_text(encoding="utf-8")) if not name.startswith("_")]
            if not public:
                raise SystemExit(f"bindings/{language}/README.md lists the methods of {file}, but tables/readmes.py finds none.")
            names += public
        return found["opening"] + ", ".join(f"`{name}`" for name in dict.fromkeys(names)) + found["closing"]

    return LIST.sub(listed, (package / "README.md").read_text(encoding="utf-8"))


def go_methods(source: str) -> Iterator[str]:
    """The exported methods of the client."""
    yield from re.findall(r"^func \(\w+ \*Client\) ([A-Z]\w*)", source, re.MULTILINE)


def python_methods(source: str) -> Iterator[str]:
    """The methods of the client or of one of its parts. Most are assigned, as in `status = blocking(_status)`."""
    for node in ast.parse(source).body:
        if isinstance(node, ast.ClassDef) and any(ast.unparse(base).endswith(("ClientPart", "ClientBase")) for base in node.bases):
            for member in node.body:
                if isinstance(member, ast.FunctionDef):
                    yield member.name
                elif isinstance(member, ast.Assign):
                    yield from map(ast.unparse, member.targets)


def ruby_methods(source: str) -> Iterator[str]:
    """The public instance methods of the file's class or module."""
    public = source.partition("\n    private\n")[0]
    yield from re.findall(r"^    def (?!self\.|initialize\b)(\w+[?!=]?)", public, re.MULTILINE)
