/* The state of one run of migrate.
 *
 * A pass (pass.c) lists the source, and a follower (follow.c) gets its events. Both hand entries to batch.c, which reads their copies and
 * records (record.h), decides what to do (decision.c), and writes that on the condition that nothing has changed since (transaction.c).
 * A directory's TTL is a step of its own (directory_ttl.c).
 * All progress is in the destination, so any step can be repeated after a failure or a kill.
 *
 * It uses the v3 API, because the keys API cannot write a copy together with its record. So it has to store the tree as src/compat/keys does. */
#ifndef ETCDC_MIGRATE_MIGRATION_H
#define ETCDC_MIGRATE_MIGRATION_H

#include "../options.h"
#include "path_map.h"
#include "report.h"

#include <etcd_client.h>

/* What keeps the copy of a path that a listing lacks: see removals.h. Zeros keep nothing. */
struct guard {
    size_t top_length;     /* this much of the path names what has vanished as a whole */
    uint64_t before_index; /* the copy stays if its source was last written before this index */
};

/* The state of a key or directory in the source. Times are in seconds of now_seconds. */
struct entry {
    char *path; /* that of a directory ends with a slash, like its marker over v3 */
    char *value;
    size_t value_length;
    bool exists, is_in_order;
    bool is_listed; /* it is from a pass */
    bool is_unread; /* only the path is known */
    uint64_t created_index;
    uint64_t modified_index;
    uint64_t as_of_index; /* the store had this state at that index */
    double read_at;
    double expires_at;   /* 0 = no TTL, or that of a directory without --directory-ttls */
    uint64_t expiration; /* in milliseconds by the source's clock; 0 = no TTL. The update of a directory changes nothing else. */
    int64_t full_ttl;    /* of a directory, in seconds; 0 unless this is from an event */
    size_t key_count;    /* below a directory; 0 unless this is from a listing */
    struct guard guard;
};

/* A path of the command line, with all below it that is not hidden. */
struct tree {
    char *path; /* without a slash at its end, so "" is the root */
    uint64_t listed_index;
};

enum { MAX_PENDING = 1024 };

struct migration {
    const struct options *options;
    etcd_client *source, *destination;
    struct tree *trees; /* sorted, and none contains another */
    size_t tree_count;
    char *root;            /* the prefix of the copies */
    char *records;         /* the prefix of their records; NULL until the source has been listed */
    uint64_t source_index; /* the highest that was seen */
    bool has_begun;        /* the checks before the first write have passed */
    bool source_wins;      /* --force, until the programs are told to switch */
    struct report report;

    struct entry pending[MAX_PENDING];
    size_t pending_count, pending_bytes;

    struct path_map rereads; /* --follow: when each key with a TTL is read again, in milliseconds */
    double next_reread_at;
    struct path_map named;      /* the paths of the command line, also those inside another, and the keys of earlier ones */
    struct path_map expiring;   /* the directories whose copies may have a TTL from migrate */
    struct path_map carried;    /* the seconds of those whose TTL this run keeps in line with the source */
    struct path_map ended;      /* --follow: those that have gone over v2, while their copies may still have that TTL */
    struct path_map vanished;   /* the index at which a directory was found to have gone since it was listed */
    struct path_map kept;       /* the copies that a guard has kept */
    struct path_map removed;    /* --dry-run: the copies that would be gone by now */
    struct path_map expected;   /* --verify: the paths that the destination should have */
    struct path_map last_names; /* --verify: the latest in-order name of each queue */
};

#endif
