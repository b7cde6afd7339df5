/* Lets all members of a cluster judge a transaction alike that nests others or puts keys on a shared lease, as src/compat/txn.rs does.
 *
 * Only newer members check the rights for nested operations, and for all keys on a put's lease. An envelope has no comparison, so its
 * else branch never runs. But every member wants the rights for the deletes in that branch. */
#ifndef ETCDC_MIGRATE_ENVELOPE_H
#define ETCDC_MIGRATE_ENVELOPE_H

#include "migration.h"

/* The caller frees both transactions. */
etcd_kv_txn *new_envelope(const etcd_kv_txn *contents);

/* These make the envelope need the rights to read and write one key, or all keys that begin with the prefix. */
void require_key(etcd_kv_txn *envelope, const char *key);
void require_prefix(etcd_kv_txn *envelope, const char *prefix);

/* Returns ETCD_ERR_CONDITION, without an error, if a comparison of the contents has failed. */
etcd_status commit_envelope(const struct migration *migration, const etcd_kv_txn *envelope, etcd_error **error);

#endif
