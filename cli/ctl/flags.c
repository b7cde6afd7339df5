#include "flags.h"

#include <string.h>

const struct flag_description flag_descriptions[FLAG_COUNT] = {
    [ENDPOINTS] = {"endpoints", 0, "LIST", "URLs or HOST:PORT, with commas between; default 127.0.0.1:2379"},
    [DISCOVERY_SRV] = {"discovery-srv", 'd', "DOMAIN", "take the endpoints from this domain's SRV records"},
    [DISCOVERY_SRV_NAME] = {"discovery-srv-name", 0, "NAME", "the suffix of the service in those records"},
    [INSECURE_DISCOVERY] = {"insecure-discovery", 0, NULL, "=false ignores discovered endpoints without TLS"},
    [CACERT] = {"cacert", 0, "FILE", "trust only these certificate authorities"},
    [CERT] = {"cert", 0, "FILE", "the client's certificate"},
    [KEY] = {"key", 0, "FILE", "the private key of that certificate"},
    [KEY_PASSWORD] = {"key-password", 0, "PASSWORD", "the password of an encrypted key, also of that in --dest-key"},
    [INSECURE_TRANSPORT] = {"insecure-transport", 0, NULL, "=false uses TLS for HOST:PORT"},
    [SKIP_VERIFY] = {"insecure-skip-tls-verify", 0, NULL, "accept any server certificate"},
    [USER] = {"user", 0, "NAME[:PASSWORD]", "log in; a missing password is asked for, or without a terminal read from stdin"},
    [PASSWORD] = {"password", 0, "PASSWORD", "the user's password"},
    [TOKEN] = {"auth-jwt-token", 0, "TOKEN", "send this token, and do not log in"},
    [DIAL_TIMEOUT] = {"dial-timeout", 0, "DURATION", "the limit for connecting; default 2s"},
    [COMMAND_TIMEOUT] = {"command-timeout", 0, "DURATION", "the limit for a request; default 5s, and none for defrag and snapshot"},
    [KEEPALIVE_TIME] = {"keepalive-time", 0, "DURATION", "no effect: connections are always checked"},
    [KEEPALIVE_TIMEOUT] = {"keepalive-timeout", 0, "DURATION", "no effect"},
    [MAX_REQUEST_BYTES] = {"max-request-bytes", 0, "N", "no effect: the server's limit applies"},
    [MAX_RECV_BYTES] = {"max-recv-bytes", 0, "N", "the limit for a response, in bytes or as in 64MiB; default 2 GiB"},
    [WRITE_OUT] = {"write-out", 'w', "FORMAT", "simple, json, fields, table or protobuf"},
    [HEX] = {"hex", 0, NULL, "print bytes and IDs in hexadecimal"},
    [COMPAT] = {"compat", 0, "VERSION", "3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does"},
    [DEBUG_LOG] = {"debug", 0, NULL, "log every attempt"},
    [HELP] = {"help", 'h', NULL, "describe the command"},
    [PREFIX] = {"prefix", 0, NULL, "all keys that begin with KEY"},
    [FROM_KEY] = {"from-key", 0, NULL, "all keys from KEY on"},
    [RANGE] = {"range", 0, NULL, "delete up to RANGE_END without the warning and its pause"},
    [REV] = {"rev", 0, "N", "the revision"},
    [LIMIT] = {"limit", 0, "N", "at most this many results"},
    [SORT_BY] = {"sort-by", 0, "FIELD", "KEY, VERSION, CREATE, MODIFY or VALUE"},
    [ORDER] = {"order", 0, "ORDER", "ASCEND or DESCEND"},
    [CONSISTENCY] = {"consistency", 0, "l|s", "linearizable, or from one member alone"},
    [KEYS_ONLY] = {"keys-only", 0, NULL, "omit the values"},
    [COUNT_ONLY] = {"count-only", 0, NULL, "only count; needs -w fields or -w json"},
    [VALUE_ONLY] = {"print-value-only", 0, NULL, "omit the keys; needs -w simple"},
    [MIN_CREATE_REV] = {"min-create-rev", 0, "N", "omit keys created earlier"},
    [MAX_CREATE_REV] = {"max-create-rev", 0, "N", "omit keys created later"},
    [MIN_MOD_REV] = {"min-mod-rev", 0, "N", "omit keys last changed earlier"},
    [MAX_MOD_REV] = {"max-mod-rev", 0, "N", "omit keys last changed later"},
    [PREV_KV] = {"prev-kv", 0, NULL, "also print the previous keys and values"},
    [LEASE] = {"lease", 0, "ID", "attach the key to this lease"},
    [IGNORE_VALUE] = {"ignore-value", 0, NULL, "keep the key's value"},
    [IGNORE_LEASE] = {"ignore-lease", 0, NULL, "keep the key's lease"},
    [INTERACTIVE] = {"interactive", 'i', NULL, "prompt for input; for watch, read lines of 'watch ...' and 'progress'"},
    [PHYSICAL] = {"physical", 0, NULL, "wait until the history has left the database"},
    [KEYS] = {"keys", 0, NULL, "list the attached keys"},
    [ONCE] = {"once", 0, NULL, "renew once and exit"},
    [TTL] = {"ttl", 0, "SECONDS", "how long the lock outlives a crash; default 10"},
    [SHARED] = {"shared", 0, NULL, "hold the lock as a reader, together with other readers"},
    [LISTEN] = {"listen", 'l', NULL, "print each leader"},
    [PEER_URLS] = {"peer-urls", 0, "LIST", "the member's peer URLs, with commas between"},
    [LEARNER] = {"learner", 0, NULL, "without a vote, until it is promoted"},
    [CLUSTER] = {"cluster", 0, NULL, "use the client URLs of all members"},
    [NEW_USER_PASSWORD] = {"new-user-password", 0, "PASSWORD", "the password"},
    [NO_PASSWORD] = {"no-password", 0, NULL, "the user logs in with a certificate"},
    [DETAIL] = {"detail", 0, NULL, "also print the permissions"},
    [STREAM] = {"stream", 0, NULL, "read any number of keys, page by page; only in ascending order of keys"},
    [PROGRESS_NOTIFY] = {"progress-notify", 0, NULL, "after 5 s without changes, print the revision that has been reached"},
    [SOURCE_PREFIX] = {"prefix", 0, "PREFIX", "only the keys that begin with this"},
    [MAX_TXN_OPS] = {"max-txn-ops", 0, "N", "the destination's limit for a transaction; default 128"},
    [DEST_PREFIX] = {"dest-prefix", 0, "PREFIX", "replace the prefix with this"},
    [NO_DEST_PREFIX] = {"no-dest-prefix", 0, NULL, "remove the prefix"},
    [DEST_CACERT] = {"dest-cacert", 0, "FILE", "--cacert for the destination"},
    [DEST_CERT] = {"dest-cert", 0, "FILE", "--cert for the destination"},
    [DEST_KEY] = {"dest-key", 0, "FILE", "--key for the destination"},
    [DEST_INSECURE_TRANSPORT] = {"dest-insecure-transport", 0, NULL, "=false uses TLS for the destination"},
    [DEST_USER] = {"dest-user", 0, "NAME[:PASSWORD]", "--user for the destination"},
    [DEST_PASSWORD] = {"dest-password", 0, "PASSWORD", "--password for the destination"},
    [SKIP_LEASED] = {"skip-leased", 0, NULL, "leave out the keys that had a lease"},
    [KEEP_LEASED] = {"keep-leased", 0, NULL, "write the keys that had a lease, which then never expire"},
};

enum flag find_flag(const char *word, const char **value)
{
    if (word[0] != '-' || word[1] == '\0') return NO_FLAG;
    for (enum flag flag = ENDPOINTS; flag < FLAG_COUNT; flag++) {
        const struct flag_description *known = &flag_descriptions[flag];
        const char *rest = word + 2;
        if (word[1] != known->letter) {
            size_t length = strcspn(rest, "=");
            if (word[1] != '-' || strlen(known->name) != length || strncmp(known->name, rest, length) != 0) continue;
            rest += length;
        }
        *value = *rest == '\0' ? NULL : rest + (*rest == '=');
        return flag;
    }
    return NO_FLAG;
}
