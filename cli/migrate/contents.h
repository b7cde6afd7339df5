/* All keys of a directory's copy, also the hidden ones and those of other writers, each with what its record says. */
#ifndef ETCDC_MIGRATE_CONTENTS_H
#define ETCDC_MIGRATE_CONTENTS_H

#include "directory.h"
#include "record.h"

/* A key, a record, or both. */
struct member {
    char *key; /* NULL = there is only the record */
    size_t key_length;
    int64_t lease;
    bool has_directory_lease;

    char *record_key; /* NULL = there is only the key */
    int64_t record_revision;
    struct record record;
    bool is_untouched; /* as in slot.h */
};

struct contents {
    struct member *members;
    size_t count;
    struct path_map positions; /* from a key to its position plus 1 */
};

/* Reads them at the directory's revision or later. The caller frees them, also after a failure. */
etcd_status read_contents(const struct migration *migration, const struct directory *directory, struct contents *contents, etcd_error **error);
void free_contents(struct contents *contents);

bool is_marker(const struct member *member);

/* Whether the directory that holds the key has its marker. */
bool has_parent(const struct contents *contents, const struct member *member);

#endif
