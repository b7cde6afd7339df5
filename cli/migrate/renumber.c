#include "renumber.h"

#include "../failure.h"

/* The puts are concurrent, so that etcd needs few writes to its disk for them. Their key is no path's record. */
static etcd_status use_up_revisions(const struct migration *migration, int64_t count, etcd_error **error)
{
    etcd_future *futures[MAX_SLOTS] = {0};
    etcd_status status = ETCD_OK;

    for (int64_t i = 0; i < count; i++)
        futures[i] = must_have(etcd_kv_put_async(migration->destination, NULL, migration->records, ETCD_STRLEN, "", 0, NULL));
    for (int64_t i = 0; i < count; i++) {
        must(etcd_future_wait(futures[i], -1), "migrate");
        if (status == ETCD_OK) status = etcd_future_take_kv_response(futures[i], NULL, error);
        etcd_future_free(futures[i]);
    }
    return status;
}

etcd_status assign_names(const struct migration *migration, struct batch *batch, etcd_error **error)
{
    struct slot *end = batch->slots + batch->count;
    int64_t next_revision = etcd_kv_response_revision(batch->state) + 1, lacking = 0;

    for (const struct slot *queue = batch->slots; queue < end; queue++) {
        if (queue->new_names == 0) continue;
        int64_t free_names = next_revision - etcd_kv_mod_revision(queue->copy);
        if ((int64_t)queue->new_names - free_names > lacking) lacking = (int64_t)queue->new_names - free_names;
    }
    for (const struct slot *queue = batch->slots; queue < end; queue++) {
        uint64_t name = (uint64_t)(next_revision + lacking) - queue->new_names;
        for (struct slot *slot = batch->slots; slot < end; slot++)
            if (slot->parent == queue && slot->step == STEP_PUT && needs_name(slot)) slot->record.name = ++name;
    }
    return use_up_revisions(migration, lacking, error);
}
