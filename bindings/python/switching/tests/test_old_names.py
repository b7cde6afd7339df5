"""`install()` and `python -m libetcd_client.compat`, in processes that also have the originals."""

import subprocess
import sys

import pytest

SHOW = "import etcd3, etcd; print(etcd3.__name__, etcd.__name__)"
LAYERS = "libetcd_client.compat.etcd3 libetcd_client.compat.etcd\n"


def python(*arguments, cwd=None):
    return subprocess.run([sys.executable, *map(str, arguments)], capture_output=True, text=True, cwd=cwd, timeout=120, check=False)


def output_of(*arguments, cwd=None):
    result = python(*arguments, cwd=cwd)
    assert result.returncode == 0, result.stderr
    return result.stdout


def test_importing_the_layers_shadows_nothing():
    assert output_of("-c", f"from libetcd_client.compat import etcd, etcd3\n{SHOW}") == "etcd3 etcd\n"


def test_install_gives_the_old_names_and_their_submodules_one_set_of_classes():
    program = f"""
import libetcd_client.compat as compat
compat.install()
compat.install()
import etcd3.exceptions, etcd.lock
from etcd3.events import PutEvent
from etcd3.client import Etcd3Client
from libetcd_client.compat import etcd3 as ours3, etcd as ours
assert (etcd3.exceptions, PutEvent, Etcd3Client, etcd.lock.Lock) == (ours3.exceptions, ours3.events.PutEvent, ours3.Etcd3Client, ours.Lock)
try:
    import etcd3.nothing
except ModuleNotFoundError:
    {SHOW}
"""
    assert output_of("-c", program) == LAYERS


def test_another_thread_that_imports_meanwhile_gets_the_layer():
    """It takes what is in sys.modules at that moment, and keeps it."""
    program = """
import sys, libetcd_client.compat as compat
compat.install()
seen = set()
sys.setprofile(lambda *_: seen.add(sys.modules.get("etcd3")))
import etcd3
sys.setprofile(None)
print(seen == {None, etcd3}, etcd3.__spec__.name)
"""
    assert output_of("-c", program) == "True libetcd_client.compat.etcd3\n"


def test_install_changes_nothing_if_an_original_is_imported_or_a_name_unknown():
    program = """
import etcd, pytest, libetcd_client.compat as compat
pytest.raises(RuntimeError, compat.install).match("another etcd is already imported")
pytest.raises(ValueError, compat.install, "etcd3", "aetcd").match("no layer for 'aetcd'")
"""
    assert output_of("-c", program + SHOW) == "etcd3 etcd\n"


def test_a_script_runs_as_python_would_run_it(tmp_path):
    (tmp_path / "beside.py").write_text(SHOW)
    script = tmp_path / "a script.py"
    script.write_text("import sys, beside\nprint(__name__, sys.argv)\nsys.exit(7)")
    result = python("-m", "libetcd_client.compat", script, "--only", "-m", "--", "-h")
    assert (result.returncode, result.stdout) == (7, f"{LAYERS}__main__ {[str(script), '--only', '-m', '--', '-h']}\n")


def test_a_module_runs_with_only_the_named_layer(tmp_path):
    (tmp_path / "tool.py").write_text(f"{SHOW}\nimport sys\nprint(__name__, sys.argv[1:])")
    output = output_of("-m", "libetcd_client.compat", "--only", "etcd3", "-m", "tool", "--help", cwd=tmp_path)
    assert output == "libetcd_client.compat.etcd3 etcd\n__main__ ['--help']\n"


@pytest.mark.parametrize(
    ("arguments", "message"),
    [([], "name a script"), (["missing.py"], "there is no script"), (["-m", "no.such"], "there is no module")],
)
def test_a_missing_program_is_reported(arguments, message):
    result = python("-m", "libetcd_client.compat", *arguments)
    assert result.returncode == 2 and message in result.stderr
