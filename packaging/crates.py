"""The crates that are linked into the library and etcdc, for what packages have to say about them.

cargo says which they are (`cargo tree`, which knows of features and of the target) and what they are (`cargo metadata`).
Crates that only build, test, or expand macros are not among them.
"""

import dataclasses
import json
import pathlib
import re
import subprocess
import sys
import tomllib

# Of the repository.
ROOT = pathlib.Path(__file__).resolve().parent.parent
ETCDC = "etcdc"


@dataclasses.dataclass(frozen=True)
class Crate:
    name: str
    version: str
    licence: str | None
    authors: tuple[str, ...]
    repository: str | None
    directory: pathlib.Path
    # SHA-256 of the archive that the registry serves, from Cargo.lock; None for a folder.
    checksum: str | None
    # (name, version) of those linked crates that this one calls.
    calls: tuple[tuple[str, str], ...]

    @property
    def identity(self) -> tuple[str, str]:
        return (self.name, self.version)

    def licence_files(self) -> list[pathlib.Path]:
        """Also those of what a crate took over from elsewhere, which lie deeper in its folder."""
        found = [path for path in self.directory.rglob("*") if path.is_file() and _LICENCE_FILE.fullmatch(path.name)]
        return sorted(found)


_LICENCE_FILE = re.compile(r"(licen[cs]e|copying|copyright|notice|unlicense)([-._][-\w.]*)?", re.IGNORECASE)


def rust_version() -> str:
    return _run("rustc", "--version").split()[1]


def host() -> str:
    return re.search(r"^host: (.*)$", _run("rustc", "--version", "--verbose"), re.MULTILINE)[1]


def linked(manifest: pathlib.Path, triple: str, with_etcdc: bool) -> tuple[Crate, list[Crate]]:
    """The package of `manifest` itself, and all crates that are linked into it on the target `triple`, by name.

    With etcdc, the list also has that program and its crates.
    """
    metadata = json.loads(_run("cargo", "metadata", "--locked", "--format-version=1", f"--filter-platform={triple}",
                               f"--manifest-path={manifest}"))
    packages = {package["id"]: package for package in metadata["packages"]}
    own = next(package for package in packages.values() if pathlib.Path(package["manifest_path"]) == manifest.resolve())
    wanted = _linked_identities(manifest, triple, own["name"])
    if with_etcdc:
        wanted |= _linked_identities(manifest, triple, ETCDC)
    called = {node["id"]: [dependency["pkg"] for dependency in node["deps"]
                           if any(kind["kind"] is None for kind in dependency["dep_kinds"])]
              for node in metadata["resolve"]["nodes"]}
    checksums = _checksums(pathlib.Path(metadata["workspace_root"]) / "Cargo.lock")

    def crate(package: dict) -> Crate:
        calls = {(packages[other]["name"], packages[other]["version"]) for other in called[package["id"]]}
        return Crate(
            name=package["name"],
            version=package["version"],
            licence=package["license"],
            authors=tuple(re.sub(r"\s*<.*>", "", author) for author in package["authors"]),
            repository=package["repository"],
            directory=pathlib.Path(package["manifest_path"]).parent,
            checksum=checksums.get((package["name"], package["version"])),
            calls=tuple(sorted(calls & wanted)),
        )

    crates = [crate(package) for package in packages.values() if (package["name"], package["version"]) in wanted]
    crates.sort(key=lambda each: each.identity)
    return (next(each for each in crates if each.identity == (own["name"], own["version"])),
            [each for each in crates if each.identity != (own["name"], own["version"])])


def _linked_identities(manifest: pathlib.Path, triple: str, name: str) -> set[tuple[str, str]]:
    tree = _run("cargo", "tree", "--locked", f"--manifest-path={manifest}", f"--package={name}", f"--target={triple}",
                "--edges=normal,no-proc-macro", "--prefix=none", "--format={p}")
    # A line is "name v1.2.3", followed by the folder for a path dependency.
    return {(words[0], words[1].removeprefix("v")) for words in map(str.split, tree.splitlines()) if words}


def _checksums(lock: pathlib.Path) -> dict[tuple[str, str], str]:
    packages = tomllib.loads(lock.read_text())["package"]
    return {(package["name"], package["version"]): package["checksum"] for package in packages if "checksum" in package}


def _run(*command: str) -> str:
    try:
        return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, cwd=ROOT).stdout
    except FileNotFoundError:
        sys.exit(f"{command[0]} is missing: install Rust (https://rustup.rs), or put ~/.cargo/bin into PATH.")
    except subprocess.CalledProcessError as error:
        sys.exit(f"{' '.join(command)} failed with {error.returncode}; what it said is above.")
