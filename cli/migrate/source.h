/* Reads the v2 store. */
#ifndef ETCDC_MIGRATE_SOURCE_H
#define ETCDC_MIGRATE_SOURCE_H

#include "migration.h"

/* Returns an index that includes every write so far. */
uint64_t fetch_source_index(struct migration *migration, const struct tree *tree);

/* Lists a tree and sets its index. Returns NULL if it does not exist. */
etcd_response *fetch_tree(struct migration *migration, struct tree *tree);

/* Reports each directory above the trees that no listing shows, and whose TTL the copies would outlive. */
void check_directories_above(struct migration *migration);

/* Reads those files again that are unread, or whose TTL may have been refreshed since they were read. */
void reread_entries(struct migration *migration, struct entry *entries, size_t count);

/* The same for one directory. */
void reread_directory(struct migration *migration, struct entry *entry);

void report_users_and_roles(struct migration *migration);

/* Reports what v3 cannot hold of the node, and returns false if that is the node itself. */
bool check_node(struct migration *migration, const etcd_node *node, const char *path);

/* Whether the node is a key that etcd has named. */
bool was_created_in_order(const etcd_node *node);

/* The caller frees both results. */
char *path_of(const etcd_node *node);
struct entry entry_of(const struct migration *migration, const etcd_node *node, uint64_t as_of_index, double read_at);
void free_entry(struct entry *entry);

#endif
