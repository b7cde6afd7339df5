"""tests/install/packages/release/bill_of_materials_schema.py FILE      (with cyclonedx-python-lib[json-validation])

The bill of materials is valid by the schema of CycloneDX 1.5, which that library brings.
"""

import pathlib
import sys

from cyclonedx.schema import SchemaVersion
from cyclonedx.validation.json import JsonStrictValidator

error = JsonStrictValidator(SchemaVersion.V1_5).validate_str(pathlib.Path(sys.argv[1]).read_text())
if error is not None:
    sys.exit(f"{sys.argv[1]} is not valid: {error}")
print(f"{pathlib.Path(sys.argv[1]).name} is valid by the schema of CycloneDX 1.5.")
