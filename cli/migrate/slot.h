/* The paths that one transaction deals with. */
#ifndef ETCDC_MIGRATE_SLOT_H
#define ETCDC_MIGRATE_SLOT_H

#include "migration.h"
#include "path.h"
#include "record.h"

/* A slot takes up to three of the 128 operations that etcd allows by default. The deepest key fits with its directories. */
enum { MAX_SLOTS = MAX_DEPTH };

enum step { STEP_NONE, STEP_PUT, STEP_DELETE, STEP_PUT_RECORD, STEP_DELETE_RECORD };

/* The directory with a TTL over v3 that holds a slot's key, or that is that key. Zeros = there is none. */
struct inheritance {
    int64_t lease;
    size_t path_length;                    /* this much of the slot's path is that of the directory */
    int64_t granted_seconds, seconds_left; /* they are read only for files with a TTL */
};

struct slot {
    struct entry entry; /* owns only the path */
    bool is_implied;    /* a directory that is here only for the entries in it */
    struct slot *parent;

    /* What the destination has. The obstacle is a key of the other kind, file or directory, with the same name. For a directory that is
     * to be deleted, it is a key inside. */
    const etcd_kv *copy, *stored_record, *obstacle;
    struct record record;
    struct inheritance inheritance;

    bool is_outdated; /* the copy is of a later state than the entry */
    enum step step;
    enum finding finding;
    uint64_t new_names; /* how many entries of this queue get a name */
    int64_t lease;      /* the new one of a file with a TTL of its own */
};

struct batch {
    struct slot slots[MAX_SLOTS];
    size_t count;
    etcd_kv_response *state; /* owns the slots' key-values */
};

/* Whether it is an in-order key without a copy so far. */
bool needs_name(const struct slot *slot);

bool has_same_value(const struct slot *slot);

/* Whether the copy is one of migrate that nobody has changed since. */
bool is_untouched(const struct slot *slot);

/* The path of the copy, and the path of the other kind with that name. The caller frees them. */
char *copy_path(const struct slot *slot);
char *other_kind_path(const struct slot *slot);

/* Fills an empty batch with as many of the first entries as fit, at least one, and returns their number. */
size_t fill_batch(struct batch *batch, const struct entry *entries, size_t count);
void free_batch(struct batch *batch);

#endif
