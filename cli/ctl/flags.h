/* The flags of all commands. */
#ifndef ETCDC_CTL_FLAGS_H
#define ETCDC_CTL_FLAGS_H

/* The flags before FIRST_COMMAND_FLAG apply to every command, and can also be set by ETCDCTL_* variables. */
enum flag {
    NO_FLAG,
    ENDPOINTS, DISCOVERY_SRV, DISCOVERY_SRV_NAME, INSECURE_DISCOVERY, CACERT, CERT, KEY, KEY_PASSWORD, INSECURE_TRANSPORT, SKIP_VERIFY,
    USER, PASSWORD, TOKEN, DIAL_TIMEOUT, COMMAND_TIMEOUT, KEEPALIVE_TIME, KEEPALIVE_TIMEOUT, MAX_REQUEST_BYTES, MAX_RECV_BYTES,
    WRITE_OUT, HEX, COMPAT, DEBUG_LOG, HELP,
    PREFIX, FROM_KEY, RANGE, REV, LIMIT, SORT_BY, ORDER, CONSISTENCY, KEYS_ONLY, COUNT_ONLY, VALUE_ONLY, MIN_CREATE_REV,
    MAX_CREATE_REV, MIN_MOD_REV, MAX_MOD_REV, PREV_KV, LEASE, IGNORE_VALUE, IGNORE_LEASE, INTERACTIVE, PHYSICAL, KEYS, ONCE, TTL,
    SHARED, LISTEN, PEER_URLS, LEARNER, CLUSTER, NEW_USER_PASSWORD, NO_PASSWORD, DETAIL, STREAM, PROGRESS_NOTIFY,
    SOURCE_PREFIX, MAX_TXN_OPS, DEST_PREFIX, NO_DEST_PREFIX, DEST_CACERT, DEST_CERT, DEST_KEY, DEST_INSECURE_TRANSPORT, DEST_USER,
    DEST_PASSWORD, SKIP_LEASED, KEEP_LEASED,
    FLAG_COUNT,
    FIRST_COMMAND_FLAG = PREFIX
};

struct flag_description {
    const char *name;
    char letter;       /* 0 = none */
    const char *value; /* its name in the help; NULL for a switch */
    const char *help;
};

extern const struct flag_description flag_descriptions[FLAG_COUNT];

/* Returns the flag that a word names, or NO_FLAG. `*value` receives the value within the word, or NULL. */
enum flag find_flag(const char *word, const char **value);

#endif
