"""The name under which 0.1.0 and 0.2.0 were imported. It stands for `libetcd_client`, and so does each of its submodules.

This is a file, not a folder: etcd-client-py installs a folder of the same name, which Python then prefers.
"""

from __future__ import annotations

import importlib
import importlib.abc
import importlib.machinery
import importlib.util
import sys
from types import ModuleType

import libetcd_client
from libetcd_client import *  # noqa: F403, RUF100 (for editors, which do not run this file)


class _Submodules(importlib.abc.MetaPathFinder, importlib.abc.Loader):
    """Without this, Python would load a submodule a second time, with classes of its own."""

    def find_spec(self, name: str, path: object = None, target: object = None) -> importlib.machinery.ModuleSpec | None:
        if name.startswith("etcd_client.") and sys.modules.get("etcd_client") is libetcd_client and importlib.util.find_spec("lib" + name):
            return importlib.machinery.ModuleSpec(name, self)
        return None

    def exec_module(self, module: ModuleType) -> None:
        sys.modules[module.__name__] = importlib.import_module("lib" + module.__name__)


sys.meta_path.insert(0, _Submodules())
sys.modules[__name__] = libetcd_client
