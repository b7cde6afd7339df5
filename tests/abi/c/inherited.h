/* In a forked child: what is to be said of objects that the parent made. scripts/generate/c-tests writes inherited_calls.h. */
#ifndef INHERITED_H
#define INHERITED_H

#include "inherited_calls.h"

#define MUST(condition) do { if (!(condition)) return __LINE__; } while (0)
#define FORKED(call) MUST((call) == ETCD_ERR_FORKED)

/* `fresh` is a client of this process: only the context is inherited. */
static inline int inherited_context(etcd_context *context, etcd_client *fresh)
{
    etcd_context *child = etcd_context_new(context);
    etcd_context *late = etcd_context_with_timeout_ms(context, 0);

    MUST(child != NULL && late != NULL);
    etcd_context_cancel(child);
    FORKED(etcd_context_status(child));
    FORKED(etcd_context_status(late));
    MUST(refuses_inherited_context(context));
    MUST(client_refuses_inherited_context(fresh, context));
    FORKED(etcd_context_wait(context, -1));
    FORKED(etcd_keys_set(fresh, child, "/never-asked", "v", 1, NULL, NULL, NULL));
    FORKED(etcd_client_auto_sync(fresh, late, 1000, NULL));
    etcd_context_free(child);
    etcd_context_free(late);
    return 0;
}

/* Everything at once, all frees, and a client of its own. The line of the first thing that is wrong, or 0. */
static inline int inherited(etcd_client *client, etcd_watcher *watcher, etcd_context *context)
{
    etcd_client *fresh = test_client();
    int wrong;
    MUST(refuses_inherited_client(client));
    MUST(refuses_inherited_watcher(watcher));
    if ((wrong = inherited_context(context, fresh)) != 0) return wrong;
    etcd_context_free(context);
    etcd_watcher_free(watcher);
    etcd_client_free(client);
    MUST(etcd_keys_set(fresh, NULL, test_key("child"), "child", ETCD_STRLEN, NULL, NULL, NULL) == ETCD_OK);
    MUST(kv_round_trip(fresh, test_key("child-kv"), "child"));
    etcd_client_free(fresh);
    return 0;
}

#endif
