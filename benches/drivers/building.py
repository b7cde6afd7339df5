"""Builds the programs that are measured into target/bench, and says which there are."""
import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

BENCHES = Path(__file__).resolve().parent.parent
SOURCES = BENCHES / "programs"
REPOSITORY = BENCHES.parent
TARGET = Path(os.environ.get("CARGO_TARGET_DIR", REPOSITORY / "target")).resolve()
LIBRARY = TARGET / "release" / "libetcd_client.so"
PROGRAMS = TARGET / "bench"
NEWEST_ETCD = "3.7"


def say(text):
    print(text, file=sys.stderr, flush=True)


def output_of(*command, **settings):
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, text=True, **settings).stdout.strip()


def compile_program(name: str, *flags: str, folder: Path = PROGRAMS) -> str:
    """Compiles a C file of benches/programs into the folder."""
    folder.mkdir(parents=True, exist_ok=True)
    command = [os.environ.get("CC", "gcc"), "-std=gnu23", "-O2", "-Wall", "-Wextra", "-Werror", "-pthread"]
    command += [f"-I{REPOSITORY / 'include'}", str(SOURCES / "c" / f"{name}.c"), "-o", str(folder / name), *flags]
    subprocess.run(command, check=True)
    return str(folder / name)


def compile_cpp_program(name: str, *flags: str) -> str:
    command = [os.environ.get("CXX", "g++"), "-std=gnu++23", "-O2", "-Wall", "-Werror", "-pthread", f"-I{REPOSITORY / 'include'}"]
    subprocess.run([*command, SOURCES / "cpp" / f"{name}.cc", "-o", PROGRAMS / name, *flags], check=True)
    return str(PROGRAMS / name)


def has_package(name):
    return subprocess.run(["pkg-config", "--exists", name], check=False).returncode == 0


def build_library() -> Path:
    """The build that users get."""
    subprocess.run(["packaging/compile", "library"], check=True, cwd=REPOSITORY)
    return LIBRARY


def link_flags(library: Path, folder: Path) -> list[str]:
    """With these flags a program loads this libetcd_client.so, through a link in the folder."""
    folder.mkdir(parents=True, exist_ok=True)
    # The name which the loader looks for is not the name of cargo's file.
    link = folder / "libetcd_client.so.0"
    link.unlink(missing_ok=True)
    link.symlink_to(library)
    # The old tag, RPATH, takes precedence over LD_LIBRARY_PATH.
    return [str(link), f"-Wl,--disable-new-dtags,-rpath,{folder}"]


def build_programs(library: Path) -> dict[str, str]:
    """The programs around an existing libetcd_client.so."""
    ours = link_flags(library, PROGRAMS / "library")
    built = {name: compile_program(name) for name in ("null_server", "null_server_v3", "raw_socket")}
    return built | {name: compile_program(name, *ours) for name in ("etcd_client", "etcd_client_async", "everyday", "kv", "kv_async", "watches")}


def build_libcurl():
    if not (has_package("libcurl") and has_package("json-c")):
        say("SKIPPED: libcurl, because its headers or those of json-c are not here (libcurl4-openssl-dev, libjson-c-dev).")
        return {}
    flags = shlex.split(output_of("pkg-config", "--cflags", "--libs", "libcurl", "json-c"))
    return {"libcurl": compile_program("libcurl", *flags)}


def go_command():
    """As tests/lib/support/src/go_program.rs looks for it: GO names another one."""
    for candidate in [os.environ["GO"]] if "GO" in os.environ else ["go", "/usr/local/go/bin/go"]:
        if shutil.which(candidate):
            return candidate
    return None


def build_go():
    go = go_command()
    if go is None:
        say("SKIPPED: the Go client, because there is no Go here (neither in PATH nor in /usr/local/go/bin, nor by GO).")
        return {}
    sources = SOURCES / "go"
    fetched = subprocess.run([go, "mod", "download"], cwd=sources, check=False, capture_output=True, text=True)
    if fetched.returncode != 0:
        say(f"SKIPPED: the Go client, because its modules cannot be fetched: {fetched.stderr.strip()}")
        return {}
    built = {"go": str(PROGRAMS / "go_client"), "go_v3": str(PROGRAMS / "go_client_v3")}
    for name, program in built.items():
        tags = ["-tags", "v3"] if name == "go_v3" else []
        # The flags of scripts/etcd-version, so that Go reuses the packages that it compiled for the server.
        command = [go, "build", "-buildvcs=false", "-mod=readonly", *tags, "-o", program, "."]
        subprocess.run(command, cwd=sources, env=os.environ | {"CGO_ENABLED": "0"}, check=True)
    return built


def newest_etcd():
    """The program of the newest version, which the tests use too; None where it cannot be had."""
    found = subprocess.run([REPOSITORY / "scripts" / "etcd-version", NEWEST_ETCD], check=False, stdout=subprocess.PIPE, text=True)
    return found.stdout.strip() if found.returncode == 0 else None


def build_older(library: Path) -> dict[str, str]:
    """The programs of the keys API around a second libetcd_client.so."""
    folder = PROGRAMS / "older"
    flags = link_flags(library, folder)
    return {f"{name}_older": compile_program(name, *flags, folder=folder) for name in ("etcd_client", "everyday", "watches")}


def build_all(library: Path) -> dict[str, str]:
    built = build_programs(library)
    built |= {name: compile_program(name) for name in ("burst_writer", "first_answer")}
    built |= {"start": compile_program("start", "-ldl")}
    return built | build_libcurl() | build_go()
