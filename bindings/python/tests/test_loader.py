"""Which library the package loads. Each test imports a copy of the package in a new process."""
import os
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

import libetcd_client

NAME = "libetcd_client.so.0"


def library_in(maps: str) -> Path:
    (path,) = {line.split(maxsplit=5)[5] for line in maps.splitlines() if "/libetcd_client.so" in line}
    return Path(path)


@unittest.skipUnless(sys.platform == "linux", "reads /proc")
class Loader(unittest.TestCase):
    def setUp(self) -> None:
        self.folder = Path(tempfile.mkdtemp()).resolve()
        self.addCleanup(shutil.rmtree, self.folder)
        shutil.copytree(Path(libetcd_client.__file__).parent, self.folder / "libetcd_client")
        self.named, self.system = (self.folder / place / NAME for place in ("named", "system"))
        for copy in self.named, self.system:
            copy.parent.mkdir()
            shutil.copy(library_in(Path("/proc/self/maps").read_text()), copy)

    def run_import(self, named: str = "") -> subprocess.CompletedProcess[str]:
        environment = {**os.environ, "ETCD_CLIENT_LIBRARY": named, "LD_LIBRARY_PATH": str(self.system.parent)}
        command = [sys.executable, "-c", "import libetcd_client; print(open('/proc/self/maps').read())"]
        return subprocess.run(command, cwd=self.folder, env=environment, capture_output=True, text=True, check=False)

    def test_the_variable_wins(self) -> None:
        self.assertEqual(self.named, library_in(self.run_import(str(self.named)).stdout))

    def test_the_source_tree_loads_the_library_of_the_system(self) -> None:
        self.assertEqual(self.system, library_in(self.run_import().stdout))

    def test_a_wrong_variable_is_an_error(self) -> None:
        self.assertRegex(self.run_import("/not/there.so").stderr, "ImportError: .*ETCD_CLIENT_LIBRARY.*/not/there.so")

    def test_a_wheel_that_has_lost_its_library_loads_no_other(self) -> None:
        package = self.folder / "libetcd_client"
        (package / "_location.py").write_text(f"LIBRARY = {str(package / NAME)!r}")
        self.assertRegex(self.run_import().stderr, "ImportError: .*install a wheel.*ETCD_CLIENT_LIBRARY")

    def test_a_missing_function_is_named(self) -> None:
        self.assertRegex(self.run_import("libc.so.6").stderr, "ImportError: libc.so.6 has no etcd_status_name")
