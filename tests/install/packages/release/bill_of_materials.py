"""tests/install/packages/release/bill_of_materials.py FILE

The bill of materials has what CycloneDX 1.5 requires, and of each crate of the library name, version, licence and checksum.
"""

import json
import pathlib
import re
import subprocess
import sys

bill = json.loads(pathlib.Path(sys.argv[1]).read_text())
root = pathlib.Path(__file__).resolve().parents[4]


def require(condition: bool, promise: str) -> None:
    if not condition:
        sys.exit(f"{sys.argv[1]}: it is not so that {promise}")


require(bill["bomFormat"] == "CycloneDX" and bill["specVersion"] == "1.5", "it is CycloneDX 1.5")
require(bill["version"] == 1, "it is the first version of this bill")
require(re.fullmatch(r"urn:uuid:[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}", bill["serialNumber"]) is not None,
        "its serial number is a UUID")
require(re.fullmatch(r"\d{4}-\d\d-\d\dT\d\d:\d\d:\d\dZ", bill["metadata"]["timestamp"]) is not None, "its time is one of RFC 3339")

own = bill["metadata"]["component"]
listed = [own, *bill["components"]]
ours = [own, *(component for component in listed if component["name"] == "etcdc")]
for component in listed:
    name = component["name"]
    require(component["type"] in ("library", "application") and bool(name) and bool(component["version"]), f"{name} has a type and a version")
    require(component["purl"].startswith("pkg:") and bool(component["licenses"][0]["expression"]),
            f"{name} has a package URL and a licence")
    if component["purl"].startswith("pkg:cargo/") and component not in ours:
        require(re.fullmatch("[0-9a-f]{64}", component.get("hashes", [{"content": ""}])[0]["content"]) is not None, f"{name} has its checksum")

references = [component["bom-ref"] for component in listed]
require(len(references) == len(set(references)), "each reference is given once")
require(sorted(entry["ref"] for entry in bill["dependencies"]) == sorted(references), "the dependencies of each component are listed once")
for entry in bill["dependencies"]:
    require(set(entry["dependsOn"]) <= set(references), f"what {entry['ref']} depends on is in the bill")

# What nothing depends on has no business here, apart from the library and etcdc.
depended_on = {reference for entry in bill["dependencies"] for reference in entry["dependsOn"]}
require(set(references) - depended_on <= {component["bom-ref"] for component in ours}, "something depends on each component")

# Cargo.toml's own list is the one thing that was not asked through packaging/crates.py.
target = own["properties"][0]["value"]
tree = subprocess.run(["cargo", "tree", "--locked", f"--target={target}", "--edges=normal", "--depth=1", "--prefix=none", "--format={p}"],
                      check=True, stdout=subprocess.PIPE, text=True, cwd=root).stdout
direct = {"pkg:cargo/{}@{}".format(*line.replace(" v", " ").split()[:2]) for line in tree.splitlines()}
require(direct <= set(references), f"each direct dependency is in it: {direct - set(references)} is not")
