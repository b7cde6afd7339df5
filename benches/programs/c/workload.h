/* What the programs ask for and what has to come back. benches/drivers/servers.py and benches/programs/c/null_server.c hold the same. */
#ifndef WORKLOAD_H
#define WORKLOAD_H

#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

typedef enum workload {
    GET, PUT, LARGE, DIRECTORY, LISTING, WATCH, OWN,
    /* Those of benches/programs/c/everyday.c. */
    MISSING, MISSING_DELETE, REFUSED_CREATE, FAILED_SWAP, REFRESH, IN_ORDER, QUEUE, TTL_SET, TTL_FILL, TTL_LISTING, NEW_WATCHER,
    /* Those of benches/programs/c/contention.c. */
    SWAP, COUNTER, FREE_LOCK, CURRENT
} workload;

#define VALUE_LENGTH 100
#define LARGE_LENGTH 10240
#define DIRECTORY_CHILDREN 1000
#define LISTING_CHILDREN 100000
#define CHILD_LENGTH 35
#define KEY_SIZE 64

static const struct {
    const char *name, *key;
    size_t value_length, children;
} workloads[] = {
    [GET] = {"get", "/bench/value", VALUE_LENGTH, 0},
    [PUT] = {"put", "/bench/put", VALUE_LENGTH, 0},
    [LARGE] = {"large", "/bench/large", LARGE_LENGTH, 0},
    [DIRECTORY] = {"directory", "/bench/directory", 0, DIRECTORY_CHILDREN},
    [LISTING] = {"listing", "/bench/listing", 0, LISTING_CHILDREN},
    [WATCH] = {"watch", "/bench/watch", 0, 0},
    [OWN] = {"own", "/bench/own", VALUE_LENGTH, 0},
    [MISSING] = {"missing", "/registry/missing", 0, 0},
    [MISSING_DELETE] = {"missing-delete", "/registry/missing", 0, 0},
    [REFUSED_CREATE] = {"refused-create", "/registry/key-000000", 0, 0},
    [FAILED_SWAP] = {"failed-swap", "/registry/key-000000", 0, 0},
    [REFRESH] = {"refresh", "/registry/key-000001", 0, 0},
    [IN_ORDER] = {"in-order", "/registry", 0, 0},
    [QUEUE] = {"queue", "/queue", 0, 0},
    [TTL_SET] = {"ttl-set", "/heartbeats/key", 0, 0},
    [TTL_FILL] = {"ttl-fill", "/expiring", 0, 0},
    [TTL_LISTING] = {"ttl-listing", "/expiring", 0, 0},
    [NEW_WATCHER] = {"new-watcher", "/events", 0, 0},
    [SWAP] = {"swap", "/bench/swap", 0, 0},
    [COUNTER] = {"counter", "/bench/counter", 0, 0},
    [FREE_LOCK] = {"free-lock", "/bench/lock", 0, 0},
    [CURRENT] = {"current", "/bench/elsewhere", 0, 0},
};

static inline workload workload_named(const char *name)
{
    for (size_t i = 0; i < sizeof workloads / sizeof *workloads; i++)
        if (strcmp(workloads[i].name, name) == 0) return (workload)i;
    fprintf(stderr, "there is no workload '%s'\n", name);
    exit(2);
}

/* Each thread has a key of its own, except in the workloads that the null servers know. */
static inline void write_key(char key[KEY_SIZE], workload workload, unsigned thread)
{
    if (workload == PUT || workload == OWN) snprintf(key, KEY_SIZE, "%s-%u", workloads[workload].key, thread);
    else snprintf(key, KEY_SIZE, "%s", workloads[workload].key);
}

/* What a v3 get returns: the number of key-values, and the length of each value. */
static inline size_t kv_count(workload workload) { return workloads[workload].children > 0 ? workloads[workload].children : 1; }
static inline size_t kv_length(workload workload) { return kv_count(workload) > 1 ? CHILD_LENGTH : workloads[workload].value_length; }

/* What is put: letters, which need no encoding. */
static inline const char *put_value(void)
{
    static char value[VALUE_LENGTH + 1];
    if (value[0] == 0) memset(value, 'p', VALUE_LENGTH);
    return value;
}

#endif
