"""Names in the documents: those of the API are in the header, and the files exist."""

import re
from functools import cache

from documents import ROOT, blocks_of

# Where variables of the environment are read.
SOURCES = ["CMakeLists.txt", "packaging/cmake/*", "packaging/python/*.py", "bindings/python/libetcd_client/**/*.py",
           "bindings/etcd-cpp-api/include/**/*.hpp", "bindings/go/etcd/*_test.go", "bindings/python/tests/**/*.py", "bindings/ruby/test/**/*.rb",
           "Makefile", "tests/*.mk", "build.rs", "scripts/**/*", "examples-c/**/*.[ch]", "cli/src/**/*.rs", "tests/**/*.rs", "tests/**/*.[ch]", "benches/**/*"]
# Names that are no call: the pkg-config packages and the crate.
NOT_OF_THE_API = {"etcd_client", "etcd_client_apiv3"}
# Where the packages define their fixtures, such as etcd_server.
FIXTURES = ["bindings/python/libetcd_client/testing.py", "bindings/ruby/lib/etcd_client/testing.rb"]


@cache
def words_of(*patterns):
    texts = (path.read_text(errors="replace") for pattern in patterns for path in ROOT.glob(pattern) if path.is_file())
    return {word for text in texts for word in re.findall(r"\bETCD_\w+|\betcd_\w+", text)}


def check(file):
    # The changelog also names what has been removed.
    if file == "CHANGELOG.md":
        return
    text = (ROOT / file).read_text()
    # What other clients call their things is not ours.
    for block in blocks_of(file):
        if "peer" in block.marks:
            text = text.replace(block.text, "")
    header = words_of("include/*.h*")
    # Neither a file's name nor a field of a struct, of which there are none in the API.
    for name in sorted(set(re.findall(r"(?<![/>.])\b(?:etcd|ETCD)_\w*", text))):
        is_family = name.endswith("_") and any(word.startswith(name) for word in header)
        is_variable = name.startswith("ETCD_") and name in words_of(*SOURCES)
        if not (name in header or name in NOT_OF_THE_API or name in words_of(*FIXTURES) or is_family or is_variable):
            yield f"{file} names {name}, which is neither in the header nor a variable that is read anywhere."

    for path in re.findall(r"`((?:src|tests|scripts|bindings|cli|benches)/[\w./-]+)[` ]", text):
        if not (ROOT / path).exists():
            yield f"{file} names {path}, which does not exist."
