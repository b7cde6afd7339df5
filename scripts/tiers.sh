# shellcheck shell=bash
# Sourced by the scripts that choose their tests by TIER: one tier, or several joined by commas. Unset or empty, it means all.

[[ ,${TIER:-slow} =~ ^(,(quick|slow|long))+$ ]] || { echo "TIER is '$TIER', but the tiers are quick, slow and long." >&2; exit 2; }

# A test that ETCD_TEST_ONLY names runs whatever its tier is.
tiers=${TIER:-}
[ -z "${ETCD_TEST_ONLY:-}" ] || tiers=''

# is_chosen TIER
is_chosen() { [[ -z $tiers || ,$tiers, == *,$1,* ]]; }
