# shellcheck shell=bash
# The program writes its own completion, which therefore always fits its options.
eval "$(etcdc generate bash)"
