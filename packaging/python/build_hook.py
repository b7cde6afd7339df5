"""Hatchling's build hook: adds the library, etcdc and their documents to the wheel, and writes where the library is.

packaging/python/wheel passes their tree in ETCD_CLIENT_WHEEL_TREE and its tag in ETCD_CLIENT_WHEEL_PLATFORM.
Otherwise packaging/tree makes a tree for this machine.
"""
import os
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface
from hatchling.builders.wheel import WheelBuilderConfig

ETCDC_DATA = (
    "share/man/man1/etcdc.1",
    "share/bash-completion/completions/etcdc",
    "share/zsh/site-functions/_etcdc",
    "share/fish/vendor_completions.d/etcdc.fish",
)
# Python's own tag may name both processors, or an older macOS than packaging/tree builds for.
MACOS_TAGS = {"aarch64-apple-darwin": "macosx_11_0_arm64", "x86_64-apple-darwin": "macosx_11_0_x86_64"}
LOCATION = "libetcd_client/_location.py"
BUNDLED_LOCATION = '''\
"""Names the library inside this package. The build of the wheel wrote this file."""

import os

LIBRARY = os.path.join(os.path.dirname(os.path.abspath(__file__)), "{name}")
'''


def library_for(platform: str) -> str:
    """The path of the library in a tree."""
    if platform.startswith("win"):
        return "bin/etcd_client.dll"
    return "lib/libetcd_client.0.dylib" if platform.startswith("macosx") else "lib/libetcd_client.so.0"


class BundleLibrary(BuildHookInterface[WheelBuilderConfig]):
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        # An editable install imports from the source folder, so it would not find a library in site-packages.
        if version == "editable":
            return
        if os.environ.get("ETCD_CLIENT_SYSTEM") == "1":
            build_data["force_include"][str(Path(self.root, "bindings/python", LOCATION))] = LOCATION
            return
        # An attribute, so that the folder stays until the wheel is written.
        self._work = tempfile.TemporaryDirectory(prefix="etcd-wheel.")
        tree = Path(os.environ.get("ETCD_CLIENT_WHEEL_TREE") or self._make_tree())
        platform = os.environ.get("ETCD_CLIENT_WHEEL_PLATFORM") or self._platform(tree)
        build_data["pure_python"] = False
        build_data["tag"] = f"py3-none-{platform}"
        build_data["force_include"].update({str(source): place for source, place in self._files(tree, platform).items()})

    def _write_location(self, library: Path) -> Path:
        location = Path(self._work.name, "_location.py")
        location.write_bytes(BUNDLED_LOCATION.format(name=library.name).encode())
        return location

    def _make_tree(self) -> Path:
        if sys.platform not in ("linux", "darwin"):
            sys.exit("libetcd_client: pip can build the library only on Linux and macOS. Install a wheel, or set ETCD_CLIENT_SYSTEM=1.")
        tree = Path(self._work.name, "tree")
        try:
            subprocess.run([Path(self.root, "packaging/tree"), "--bundle", tree], check=True)
        except subprocess.CalledProcessError:
            sys.exit("libetcd_client: there is no library to put into the package, for the reason above.")
        return tree

    def _platform(self, tree: Path) -> str:
        system = subprocess.check_output([Path(self.root, "packaging/system-of"), tree], text=True).strip()
        return MACOS_TAGS.get(system) or sysconfig.get_platform().replace("-", "_")

    def _files(self, tree: Path, platform: str) -> dict[Path, str]:
        """Maps each file to its path in the wheel."""
        name = f"libetcd_client-{self.metadata.version}"
        documents = tree / "share/doc/libetcd_client"
        # Hatchling adds the project's own licences. Only the tree of a release has these.
        files = {file: f"{name}.dist-info/licenses/{file.name}" for file in sorted(documents.glob("*-LICENCES.*"))}
        files.update({file: f"{name}.dist-info/sboms/{file.name}" for file in sorted(documents.glob("*.cdx.json"))})
        library = tree / library_for(platform)
        files = {library: f"libetcd_client/{library.name}", self._write_location(library): LOCATION, **files}
        # The tree for Windows has no etcdc, and neither has that of `make install-library`.
        if not (tree / "bin/etcdc").exists():
            return files
        here = Path(self.root, "packaging/python")
        return {
            tree / "bin/etcdc": "libetcd_client/etcdc",
            here / "etcdc_launcher.py": "_etcdc_launcher.py",
            **{tree / file: f"{name}.data/data/{file}" for file in ETCDC_DATA},
            # [project.scripts] would also add the command to the wheels that have no etcdc.
            here / "entry_points.txt": f"{name}.dist-info/entry_points.txt",
            **files,
        }
