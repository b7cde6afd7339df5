"""`install()` and `python -m libetcd_client.compat`, in processes that also have the originals."""

import os
import subprocess
import sys

import pytest

SHOW = "import etcd3, etcd; print(etcd3.__name__, etcd.__name__)"
LAYERS = "libetcd_client.compat.etcd3 libetcd_client.compat.etcd\n"


def python(*arguments, **options):
    return subprocess.run([sys.executable, *map(str, arguments)], capture_output=True, text=True, timeout=120, check=False, **options)


def output_of(*arguments, **options):
    result = python(*arguments, **options)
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
    ("flags", "names"),
    [([], "etcd3 etcd\n"), (["--children"], LAYERS), (["--children", "--only", "etcd"], "etcd3 libetcd_client.compat.etcd\n")],
)
def test_other_interpreters_get_the_layers_only_on_request(tmp_path, flags, names):
    script = tmp_path / "parent.py"
    script.write_text(f"""
import multiprocessing, subprocess, sys
if __name__ == "__main__":
    subprocess.run([sys.executable, "-c", {SHOW!r}], check=True)
    for method in {["spawn", "forkserver"] if flags == ["--children"] else []}:
        child = multiprocessing.get_context(method).Process(target=exec, args=({SHOW!r}, {{}}))
        child.start()
        child.join()
""")
    assert output_of("-m", "libetcd_client.compat", *flags, script) == names * (3 if flags == ["--children"] else 1)


def test_the_folder_alone_gives_one_set_of_classes_also_to_a_thread_that_imports_meanwhile():
    folder = output_of("-m", "libetcd_client.compat", "--print-path").removesuffix("\n")
    program = f"""
import sys
seen = set()
sys.setprofile(lambda *_: seen.add(sys.modules.get("etcd3")))
from etcd3.events import PutEvent
sys.setprofile(None)
import etcd.lock
from libetcd_client.compat import etcd3 as ours3, etcd as ours
assert (PutEvent, etcd.lock.Lock) == (ours3.events.PutEvent, ours.Lock)
assert [module.client for module in seen - {{None}}] == [ours3.client] * 2
{SHOW}
"""
    assert output_of("-c", program, env=os.environ | {"PYTHONPATH": os.pathsep.join([folder, os.environ["PYTHONPATH"]])}) == LAYERS


def test_a_client_warns_if_its_original_is_imported_too():
    program = """
import sys, types, warnings
from libetcd_client.compat import etcd as ours, etcd3 as ours3

def count():
    with warnings.catch_warnings(record=True) as caught:
        ours3.client(), ours.Client()
    print([(one.filename, str(one.message).split()[2]) for one in caught if one.category is RuntimeWarning])

sys.modules["etcd"] = types.ModuleType("etcd")  # a module of the program
count()
del sys.modules["etcd"]
from etcd import EtcdKeyNotFound
from etcd3.events import PutEvent
count()
"""
    assert output_of("-c", program) == "[]\n[('<string>', 'etcd3'), ('<string>', 'etcd')]\n"


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ([], "name a script"),
        (["missing.py"], "there is no script"),
        (["-m", "no.such"], "there is no module"),
        (["--print-path", "program.py"], "runs no program"),
    ],
)
def test_a_missing_program_is_reported(arguments, message):
    result = python("-m", "libetcd_client.compat", *arguments)
    assert result.returncode == 2 and message in result.stderr
