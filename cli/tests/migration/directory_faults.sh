# shellcheck shell=bash
# What the tests share in which a directory with a TTL ends on one side only.
# shellcheck disable=SC2154 # start_cluster sets endpoints
# shellcheck source=cli/tests/migration/directories.sh
. "$(dirname "$0")/migration/directories.sh"

trap '[ $? = 0 ] || cat "$SCRATCH/follower" >&2; stop_cluster' EXIT
touch "$SCRATCH/follower"
has_said() { grep -q "$1" "$SCRATCH/follower"; }

# start_relay TEXT COMMAND...: sets $relay.
start_relay() {
    rm -f "$SCRATCH/relay"
    python3 "$(dirname "$0")/migration/relay.py" "$ETCD_ENDPOINTS" "$@" >"$SCRATCH/relay" &
    pids[2]=$!
    wait_until test -s "$SCRATCH/relay"
    # shellcheck disable=SC2034 # the tests read it
    relay=$(<"$SCRATCH/relay")
}

# start_follower ARGUMENT...: the password of a --to-user is "secret".
start_follower() {
    : >"$SCRATCH/follower"
    "$ETCDC" migrate --endpoints "$endpoints" --follow "$@" <<<secret >"$SCRATCH/follower" 2>&1 &
    pids[1]=$!
    wait_until has_said Following
}

# follow DESTINATION ARGUMENT...
follow() { start_follower --directory-ttls --to "$@"; }

# backdate DIRECTORY: makes its record say that the lease was due long ago, which spares the test the wait.
# A revoke then stands for an expiry.
backdate() {
    local record
    record=$(record_of "$1")
    "$ETCDC" ctl put "$(record_key "$1")" "${record% *} 1" >/dev/null
}
record_key() { "$ETCDC" ctl get --prefix etcdc-migrate/ --keys-only | grep ":ttl$1\$"; }
record_of() { "$ETCDC" ctl get "$(record_key "$1")" --print-value-only; }
was_renewed() { [[ $(record_of "$1") != *' 1' ]]; }

make_service() {
    v2 mk "$1" --ttl 500
    v2 set "$1/key" key
}
