/* Collects the source's events while the copy is busy, because v2 keeps only the last 1000. */
#ifndef ETCDC_MIGRATE_BACKLOG_H
#define ETCDC_MIGRATE_BACKLOG_H

#include "migration.h"

struct change {
    struct change *next;
    const struct tree *tree;
    etcd_response *event;
    double received_at;
};

/* A batch of changes, and what follows them. */
struct changes {
    struct change *first;
    uint64_t count;
    bool has_gap;  /* later events are lost, and no more will come */
    int exit_code; /* not EXIT_OK if a watch has failed for good, which has been printed */
};

struct backlog;

/* Watches all trees from now on. */
struct backlog *open_backlog(struct migration *migration);
void close_backlog(struct backlog *backlog);

/* Takes all that has arrived. If there is nothing, it waits for up to a tenth of a second. */
struct changes take_changes(struct backlog *backlog);

/* Returns the next change. */
struct change *free_change(struct change *change);

#endif
