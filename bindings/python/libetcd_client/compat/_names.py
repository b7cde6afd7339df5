"""Gives the layers the names of their originals: in this process by an import hook, and in others by the folder old_names."""

import functools
import importlib
import importlib.abc
import importlib.machinery
import importlib.util
import os
import sys
from types import ModuleType

from .._warnings import warn

LAYERS = ("etcd3", "etcd")
_CLASS_OF_ORIGINAL = {"etcd3": "Etcd3Client", "etcd": "EtcdResult"}  # other packages and programs have modules of these names too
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
        layer = _load(spec.name)
        spec.loader_state = layer.__spec__
        return layer

    def exec_module(self, module: ModuleType) -> None:
        """Gives the layer its own spec back, which Python has replaced with that of the old name."""
        if module.__spec__ is not None and module.__spec__.loader is self:
            module.__spec__ = module.__spec__.loader_state


_old_names = _OldNames()


def _load(old_name: str) -> ModuleType:
    layer = importlib.import_module(f"{_PACKAGE}.{old_name}")
    # Importing a submodule anew would put it in place of an attribute with its name, such as the function etcd3.client.
    for name, loaded in list(sys.modules.items()):
        if name.startswith(f"{layer.__name__}."):
            sys.modules[name.removeprefix(f"{_PACKAGE}.")] = loaded
    return layer


def _other_module(name: str) -> ModuleType | None:
    imported = sys.modules.get(name)
    return None if imported is None or imported.__name__ == f"{_PACKAGE}.{name}" else imported


def install(*names: str, children: bool = False) -> None:
    """Makes `import etcd3` and `import etcd` find the layers, also where the originals are installed. With `names`, only those.

    It holds for this process and its forks. With `children` it holds for the interpreters that they start too, because it puts a folder
    with the names first into PYTHONPATH. Those interpreters need this package. Calling it again does no harm.
    Raises ValueError for a name that has no layer, and RuntimeError if the original is already imported. Then nothing has changed.
    """
    for name in names or LAYERS:
        if name not in LAYERS:
            raise ValueError(f"there is no layer for {name!r}; name 'etcd3' (python-etcd3) or 'etcd' (python-etcd)")
        if (imported := _other_module(name)) is not None:
            raise RuntimeError(f"another {name} is already imported ({imported!r}); call install() before the code that imports it")
    _old_names.names.update(names or LAYERS)
    if _old_names not in sys.meta_path:
        sys.meta_path.insert(0, _old_names)
    if children:
        _export(folder_of(*names))


def folder_of(*names: str) -> str:
    """The folder that has these old names, or both, and nothing else that a program would import."""
    folder = os.path.join(os.path.dirname(os.path.abspath(__file__)), "old_names")
    return os.path.join(folder, f"only_{names[0]}") if len(set(names)) == 1 else folder


def _export(folder: str) -> None:
    inherited = os.environ.get("PYTHONPATH")
    others = [entry for entry in inherited.split(os.pathsep) if entry != folder] if inherited else []
    os.environ["PYTHONPATH"] = os.pathsep.join([folder, *others])
    # multiprocessing replaces the path of its children with this one. Programs take its first entry for their own folder.
    if folder not in sys.path[:2]:
        sys.path.insert(1, folder)


def replace_stand_in(name: str) -> None:
    """For the modules in old_names, while they are imported."""
    layer = _load(name)
    # Another thread that imports the name meanwhile keeps the stand-in.
    vars(sys.modules[name])["__getattr__"] = functools.partial(getattr, layer)
    sys.modules[name] = layer
    install(name)


def warn_of_original(name: str) -> None:
    """For a new client, whose events and exceptions the classes of an imported original do not match."""
    if hasattr(_other_module(name), _CLASS_OF_ORIGINAL[name]):
        warn(
            f"the original {name} is imported beside {_PACKAGE}.{name}, and its classes match none of this client's results and errors; "
            f"change every import of {name} and its submodules, and uninstall the original"
        )
