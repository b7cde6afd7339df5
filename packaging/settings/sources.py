"""The names of the settings, as the sources of the packages and the library have them."""

import re

from documentation.header import ROOT


def names(path: str, pattern: str, begin: str = "", end: str = r"\Z") -> set[str]:
    """What `pattern` finds in a file, between the first match of `begin` and the next of `end`."""
    part = re.search(rf"{begin}(.*?){end}", (ROOT / path).read_text(encoding="utf-8"), re.DOTALL)
    found = set(re.findall(pattern, part[1], re.MULTILINE)) if part else set()
    if not found:
        raise SystemExit(f"Found no settings in {path}. Adapt packaging/settings/sources.py to its new form.")
    return found


def cpp() -> set[str]:
    methods = names("bindings/cpp/src/client/config.hpp", r"^    config& (\w+)\(", "class config ", "\nprivate:")
    # no_proxy, for example, only turns off what another method sets.
    return {name for name in methods if not name.startswith("no_")}


def python() -> set[str]:
    folder = "bindings/python/libetcd_client"
    keywords = names(f"{folder}/_config.py", r"^    (\w+): ", r'class Settings\(.*?""".*?"""', "\n\n\n")
    return keywords | names(f"{folder}/client.py", r"(\w+): Endpoints", r"def __init__\(", r"\) ->")


def go() -> set[str]:
    return names("bindings/go/etcd/config.go", r"^\t([A-Z]\w*) ", "type Config struct", "\n}")


def ruby() -> set[str]:
    folder = "bindings/ruby/lib/etcd_client"
    return (
        names(f"{folder}/config.rb", r"(\w+): %i", "SETTERS = {", "}")
        | names(f"{folder}/config.rb", r"(\w+): ", r"def fill\(", r"\)")
        | names(f"{folder}/client.rb", r"(\w+)[:,] ", r"def initialize\(", r"\)") - {"nil"}
    )


def variables() -> set[str]:
    path = "src/client/environment.rs"
    flags = names(path, r'"([a-z-]+)"', "const FLAGS.*?= ", "];")
    return {"ETCDCTL_" + flag.upper().replace("-", "_") for flag in flags} | names(path, r'variable\("(ETCD_\w+)"\)')
