"""The programs of docs/examples: each exists in every language, is shown by a page, and prints its output.txt on a real etcd."""

import shutil
from collections.abc import Iterator
from pathlib import Path

import c_blocks
import documents
import languages
from documentation import tabs
from documents import ROOT
from processes import outcome_of

FOLDER = ROOT / tabs.FOLDER
FILES = [*(f"main.{suffix}" for suffix in tabs.LANGUAGES.values()), "output.txt"]
# Go's cache may be empty, and the machine busy.
BUILD_SECONDS = 600


def shown_by(files: list[str]) -> list[str]:
    """The names of the complete examples in these documents."""
    names = {excerpt["name"] for file in files for excerpt in tabs.EXCERPT.finditer((ROOT / file).read_text())}
    return sorted(name for name in names if all((FOLDER / name / file).is_file() for file in FILES))


def check_complete() -> Iterator[str]:
    shown = shown_by(documents.all_of_them())
    for folder in sorted(FOLDER.iterdir()):
        if missing := [file for file in FILES if not (folder / file).is_file()]:
            yield f"{tabs.FOLDER}/{folder.name} lacks {', '.join(missing)}: write every example in every language."
        elif folder.name not in shown:
            yield f"No page shows {tabs.FOLDER}/{folder.name}: add an excerpt as docs/contributing/writing.md says, or remove it."


def check_links(file: str) -> Iterator[str]:
    """Without exactly these links, the site would have no tabs."""
    text = (ROOT / file).read_text()
    for excerpt in tabs.excerpts_for_tabs(text):
        links = tabs.links_of(excerpt["name"], file)
        if not text.startswith(links, excerpt.end()):
            yield f"{file}: after the excerpt of {excerpt['name']}, write these lines:\n{links}"


def build(command: list[str]) -> list[str]:
    status, output = outcome_of(command, timeout=BUILD_SECONDS)
    return [f"An example does not compile: {' '.join(command)}\n{output}"] if status != 0 else []


def build_c(folders: list[Path], directory: Path, suffix: str) -> Iterator[str]:
    compiler = [*c_blocks.COMPILERS[suffix], *c_blocks.WARNINGS, "-pthread"]
    flags = c_blocks.flags_of(("etcd_client",))
    if suffix == "cpp":
        # Reading the header takes most of the time of each program. Both gcc and clang look for NAME.gch after -include.
        header = directory / "precompiled.hpp"
        header.write_text("#include <etcd_client.hpp>\n#include <iostream>\n")
        of_compiler = [flag for flag in flags if flag.startswith(("-I", "-D"))]
        yield from build([*compiler, *of_compiler, "-x", "c++-header", str(header), "-o", f"{header}.gch"])
        compiler += ["-include", str(header)]
    (directory / suffix).mkdir()
    for folder in folders:
        yield from build([*compiler, str(folder / f"main.{suffix}"), "-o", str(directory / suffix / folder.name), *flags])


def build_go(folders: list[Path], directory: Path) -> list[str]:
    """Builds copies in a module like a user's: Go refuses a folder that also has main.c."""
    module = directory / "go-module"
    for folder in folders:
        (module / folder.name).mkdir(parents=True)
        shutil.copy(folder / "main.go", module / folder.name)
    requirement = f'require example.org/etcd v0.0.0\nreplace example.org/etcd => "{ROOT}/bindings/go"\n'
    (module / "go.mod").write_text(f"module examples\ngo 1.27\n{requirement}")
    # Without debugging information the linker is faster.
    return build(["env", "-C", str(module), "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", f"{directory}/go/", "./..."])


def check_programs(folders: list[Path], directory: Path) -> Iterator[str]:
    """The languages of an example use the same keys, so they take turns. That also shows that a program can be repeated."""
    if not folders:
        return
    has_go, has_ruby = languages.is_there("go", "go"), languages.is_there("ruby", "ruby")
    failures = [*build_c(folders, directory, "c"), *build_c(folders, directory, "cpp")]
    if has_go:
        failures += build_go(folders, directory)
    if failures:
        yield from failures
        return
    for folder in folders:
        commands = {suffix: [str(directory / suffix / folder.name)] for suffix in ["c", "cpp", *["go"] * has_go]}
        commands["py"] = ["env", f"PYTHONPATH={ROOT}/bindings/python", "python3", "-Werror", str(folder / "main.py")]
        if has_ruby:
            commands["rb"] = ["ruby", f"-I{ROOT}/bindings/ruby/lib", str(folder / "main.rb")]
        expected = (folder / "output.txt").read_text()
        for suffix, command in commands.items():
            languages.counted["examples"] += 1
            status, output = outcome_of(command)
            if (status, output) != (0, expected):
                yield f"{tabs.FOLDER}/{folder.name}/main.{suffix} should print\n{expected}but it ends with {status} and prints\n{output}"
