"""Hatchling's metadata hook: the description of the wheel and the sdist is the README, without its links into the repository."""

import runpy
from pathlib import Path
from typing import Any

from hatchling.metadata.plugin.interface import MetadataHookInterface


class Description(MetadataHookInterface):
    def update(self, metadata: dict[str, Any]) -> None:
        # By its path, because the name of the folder is also that of a package which Hatchling imports.
        package_readme = runpy.run_path(str(Path(self.root, "packaging/package_readme.py")))["package_readme"]
        metadata["readme"] = {"content-type": "text/markdown", "text": package_readme("python")}
