/* Goes through the paths of the copies or of the records. */
#ifndef ETCDC_MIGRATE_SCAN_H
#define ETCDC_MIGRATE_SCAN_H

#include "migration.h"

struct path_scan {
    struct migration *migration;
    const char *prefix; /* of the v3 keys */
    const char *top;    /* the scan gives what a listing of this path would */
    bool shows_hidden;  /* it also gives the hidden paths below that */

    /* These begin as zeros. */
    etcd_kv_scan *scan;
    etcd_kv_response *page;
    size_t position, key_length;
    char *key;
};

/* Returns the next path in sorted order, which is valid until the next call. At the end it frees the scan's memory and returns NULL. */
const char *next_path(struct path_scan *scan);

/* Whether a scan would give any path. */
bool has_paths(struct migration *migration, const char *prefix, const char *top);

#endif
