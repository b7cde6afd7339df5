/* As inherited.h, for leases, sessions and registrations. */
#ifndef INHERITED_LEASE_H
#define INHERITED_LEASE_H

#include "inherited.h"

static inline int inherited_leases(etcd_client *client, etcd_session *session, etcd_registration *registration)
{
    int64_t lease = etcd_session_lease(session);
    etcd_context *context = etcd_session_context(session, NULL);

    FORKED(etcd_context_status(context));
    FORKED(etcd_session_status(session));
    MUST(etcd_session_left_ms(session) == 0);
    FORKED(etcd_session_detach(session));
    FORKED(etcd_session_close(session, NULL, NULL));
    FORKED_ASYNC(etcd_session_close_async(session, NULL));
    FORKED(etcd_registration_wait(registration, NULL, NULL));
    FORKED(etcd_registration_set_value(registration, "child", ETCD_STRLEN));
    FORKED(etcd_registration_close(registration, NULL, NULL));
    etcd_context_free(context);
    etcd_session_free(session);
    etcd_registration_free(registration);

    FORKED(etcd_lease_grant(client, NULL, 1000, 0, NULL, NULL, NULL));
    FORKED(etcd_lease_revoke(client, NULL, lease, NULL));
    FORKED(etcd_lease_keep_alive(client, NULL, lease, NULL, NULL));
    FORKED(etcd_lease_get(client, NULL, lease, 0, NULL, NULL));
    FORKED(etcd_lease_list(client, NULL, NULL, NULL));
    FORKED(etcd_session_new(client, NULL, 0, &session, NULL));
    FORKED(etcd_session_resume(client, NULL, lease, &session, NULL));
    FORKED(etcd_registration_new(client, "a", 1, "v", 1, 0, &registration, NULL));
    FORKED_ASYNC(etcd_lease_grant_async(client, NULL, 1000, 0));
    FORKED_ASYNC(etcd_lease_revoke_async(client, NULL, lease));
    FORKED_ASYNC(etcd_lease_keep_alive_async(client, NULL, lease));
    FORKED_ASYNC(etcd_session_new_async(client, NULL, 0));
    FORKED_ASYNC(etcd_session_resume_async(client, NULL, lease));
    FORKED(etcd_client_close(client, 1000, NULL));
    return 0;
}

#endif
