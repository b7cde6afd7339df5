"""Hatchling's build hook: adds the library, etcdc and their documents to the wheel.

packaging/python/wheel passes their tree in ETCD_CLIENT_WHEEL_TREE and its tag in ETCD_CLIENT_WHEEL_PLATFORM.
Otherwise packaging/tree makes a tree for this machine.
"""
from __future__ import annotations

import os
import subprocess
import sys
import sysconfig
import tempfile
from pathlib import Path
from typing import Any

from hatchling.builders.hooks.plugin.interface import BuildHookInterface

ETCDC_DATA = (
    "share/man/man1/etcdc.1",
    "share/bash-completion/completions/etcdc",
    "share/zsh/site-functions/_etcdc",
    "share/fish/vendor_completions.d/etcdc.fish",
)


class BundleLibrary(BuildHookInterface):  # type: ignore[type-arg]  # not generic in Hatchling 1.12
    def initialize(self, version: str, build_data: dict[str, Any]) -> None:
        # An editable install imports from the source folder, so it would not find a library in site-packages.
        if version == "editable" or os.environ.get("ETCD_CLIENT_SYSTEM") == "1":
            return
        tree = Path(os.environ.get("ETCD_CLIENT_WHEEL_TREE") or self._make_tree())
        platform = os.environ.get("ETCD_CLIENT_WHEEL_PLATFORM") or sysconfig.get_platform().replace("-", "_")
        build_data["pure_python"] = False
        build_data["tag"] = f"py3-none-{platform}"
        build_data["force_include"].update({str(source): place for source, place in self._files(tree, platform).items()})

    def _make_tree(self) -> Path:
        if sys.platform != "linux":
            sys.exit("libetcd_client: pip can build the library only on Linux. Install a wheel, or set ETCD_CLIENT_SYSTEM=1.")
        # An attribute, so that the folder stays until the wheel is written.
        self._work = tempfile.TemporaryDirectory(prefix="etcd-wheel.")
        tree = Path(self._work.name, "tree")
        try:
            subprocess.run([Path(self.root, "packaging/tree"), tree], check=True)
        except subprocess.CalledProcessError:
            sys.exit("libetcd_client: there is no library to put into the package, for the reason above.")
        return tree

    def _files(self, tree: Path, platform: str) -> dict[Path, str]:
        """Maps each file to its path in the wheel."""
        name = f"libetcd_client-{self.metadata.version}"
        documents = tree / "share/doc/libetcd_client"
        # Hatchling adds the project's own licences. Only the tree of a release has these.
        files = {file: f"{name}.dist-info/licenses/{file.name}" for file in sorted(documents.glob("*-LICENCES.*"))}
        files.update({file: f"{name}.dist-info/sboms/{file.name}" for file in sorted(documents.glob("*.cdx.json"))})
        if platform.startswith("win"):
            return {tree / "bin/etcd_client.dll": "libetcd_client/etcd_client.dll", **files}
        here = Path(self.root, "packaging/python")
        return {
            tree / "lib/libetcd_client.so.0": "libetcd_client/libetcd_client.so.0",
            tree / "bin/etcdc": "libetcd_client/etcdc",
            here / "etcdc_launcher.py": "_etcdc_launcher.py",
            **{tree / file: f"{name}.data/data/{file}" for file in ETCDC_DATA},
            # [project.scripts] would also add the command to the wheels that have no etcdc.
            here / "entry_points.txt": f"{name}.dist-info/entry_points.txt",
            **files,
        }
