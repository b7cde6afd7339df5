"""Gives the layers the names of their originals, in this process."""

from __future__ import annotations

import importlib
import importlib.abc
import importlib.machinery
import importlib.util
import sys
from types import ModuleType

LAYERS = ("etcd3", "etcd")
_PACKAGE = __name__.rpartition(".")[0]


class _OldNames(importlib.abc.MetaPathFinder, importlib.abc.Loader):
    """Also answers for submodules, which Python would otherwise load a second time, with classes of their own."""

    def __init__(self) -> None:
        self.names: set[str] = set()

    def find_spec(self, name: str, path: object = None, target: object = None) -> importlib.machinery.ModuleSpec | None:
        if name.partition(".")[0] not in self.names:
            return None
        found = importlib.util.find_spec(f"{_PACKAGE}.{name}")
        if found is None:
            return None
        return importlib.machinery.ModuleSpec(name, self, is_package=found.submodule_search_locations is not None)

    def create_module(self, spec: importlib.machinery.ModuleSpec) -> ModuleType:
        """The layer itself: another thread that imports it meanwhile would keep a stand-in, even one that is replaced later."""
        layer = importlib.import_module(f"{_PACKAGE}.{spec.name}")
        spec.loader_state = layer.__spec__
        # Importing a submodule anew would put it in place of an attribute with its name, such as the function etcd3.client.
        for name, loaded in list(sys.modules.items()):
            if name.startswith(f"{layer.__name__}."):
                sys.modules[name.removeprefix(f"{_PACKAGE}.")] = loaded
        return layer

    def exec_module(self, module: ModuleType) -> None:
        """Gives the layer its own spec back, which Python has replaced with that of the old name."""
        if module.__spec__ is not None and module.__spec__.loader is self:
            module.__spec__ = module.__spec__.loader_state


_old_names = _OldNames()


def install(*names: str) -> None:
    """Makes `import etcd3` and `import etcd` find the layers, also where the originals are installed. With `names`, only those.

    It holds for this process and its forks, but not for processes that are spawned. Calling it again does no harm.
    Raises ValueError for a name that has no layer, and RuntimeError if the original is already imported. Then nothing has changed.
    """
    for name in names or LAYERS:
        if name not in LAYERS:
            raise ValueError(f"there is no layer for {name!r}; name 'etcd3' (python-etcd3) or 'etcd' (python-etcd)")
        imported = sys.modules.get(name)
        if imported is not None and imported.__name__ != f"{_PACKAGE}.{name}":
            raise RuntimeError(f"another {name} is already imported ({imported!r}); call install() before the code that imports it")
    _old_names.names.update(names or LAYERS)
    if _old_names not in sys.meta_path:
        sys.meta_path.insert(0, _old_names)
