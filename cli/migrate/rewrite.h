/* One transaction on many keys and records of a directory. It holds only if none of them has been put since the directory was read. */
#ifndef ETCDC_MIGRATE_REWRITE_H
#define ETCDC_MIGRATE_REWRITE_H

#include "directory.h"

/* How many keys the keys API moves to another lease, besides the directory's marker. */
enum { MAX_MOVED_KEYS = 1000 };

struct rewrite {
    const struct directory *directory;
    etcd_kv_txn *txn, *group;
    size_t group_size;
};

struct rewrite begin_rewrite(const struct directory *directory);

/* Returns the transaction to which the caller adds one operation. */
etcd_kv_txn *next_operation(struct rewrite *rewrite);

/* Commits and frees it. Returns ETCD_ERR_CONDITION, without an error, if the directory has changed. */
etcd_status finish_rewrite(const struct migration *migration, struct rewrite *rewrite, etcd_error **error);

#endif
