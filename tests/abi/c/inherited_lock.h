/* As inherited.h, for locks. */
#ifndef INHERITED_LOCK_H
#define INHERITED_LOCK_H

#include "inherited.h"

/* Frees the lock, which must stay held in the parent. */
static inline int inherited_lock(etcd_client *client, etcd_session *session, etcd_lock *lock)
{
    etcd_context *context = etcd_lock_context(lock, NULL);
    etcd_lock *other = NULL;
    FORKED(etcd_context_status(context));
    FORKED(etcd_lock_status(lock));
    FORKED(etcd_lock_release(lock, NULL, NULL));
    FORKED(etcd_lock_set_value(lock, NULL, "v", 1, NULL));
    FORKED(etcd_lock_acquire(session, NULL, "n", 1, NULL, 0, &other, NULL));
    FORKED(etcd_lock_try(session, NULL, "n", 1, NULL, 0, &other, NULL));
    FORKED(etcd_client_lock(client, NULL, "n", 1, NULL, 0, 0, &other, NULL));
    FORKED(etcd_client_try_lock(client, NULL, "n", 1, NULL, 0, 0, &other, NULL));
    FORKED(etcd_lock_holder(client, NULL, "n", 1, NULL, NULL));
    FORKED(etcd_lock_observe(client, NULL, "n", 1, 0, NULL, NULL));
    FORKED_ASYNC(etcd_lock_release_async(lock, NULL));
    FORKED_ASYNC(etcd_lock_set_value_async(lock, NULL, "v", 1));
    FORKED_ASYNC(etcd_lock_acquire_async(session, NULL, "n", 1, NULL, 0));
    FORKED_ASYNC(etcd_lock_try_async(session, NULL, "n", 1, NULL, 0));
    FORKED_ASYNC(etcd_lock_holder_async(client, NULL, "n", 1));
    FORKED_ASYNC(etcd_lock_observe_async(client, NULL, "n", 1, 0));
    etcd_context_free(context);
    etcd_lock_free(lock);
    return 0;
}

#endif
