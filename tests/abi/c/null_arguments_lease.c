/* Every function of leases, sessions and registrations with NULL in each of its pointer parameters. */
#include "refused.h"

static void test_leases(etcd_client *client)
{
    int64_t lease = 1, ttl_ms = 1;
    size_t len = 1;
    etcd_lease_info *info = (etcd_lease_info *)&info;
    etcd_leases *leases = (etcd_leases *)&leases;

    REFUSED("client", etcd_lease_grant(NULL, NULL, 1000, 0, &lease, &ttl_ms, &error));
    REFUSED("client", etcd_lease_revoke(NULL, NULL, 1, &error));
    REFUSED("client", etcd_lease_keep_alive(NULL, NULL, 1, NULL, &error));
    REFUSED("client", etcd_lease_get(NULL, NULL, 1, 1, &info, &error));
    REFUSED("client", etcd_lease_list(NULL, NULL, &leases, &error));
    HARMLESS(lease == 0 && ttl_ms == 0 && info == NULL && leases == NULL);
    REFUSED_LATER("client", etcd_lease_grant_async(NULL, NULL, 1000, 0));
    REFUSED_LATER("client", etcd_lease_revoke_async(NULL, NULL, 1));
    REFUSED_LATER("client", etcd_lease_keep_alive_async(NULL, NULL, 1));
    REFUSED("future", etcd_future_take_lease(NULL, NULL, NULL, &error));

    FINE(etcd_lease_grant(client, NULL, 1000, 0, NULL, NULL, &error));
    FINE(etcd_lease_grant(client, NULL, 600000, 0, &lease, NULL, &error));
    FINE(etcd_lease_keep_alive(client, NULL, lease, NULL, &error));
    FINE(etcd_lease_get(client, NULL, lease, 1, NULL, &error));
    FINE(etcd_lease_list(client, NULL, NULL, &error));
    HARMLESS(etcd_lease_revoke(client, NULL, lease, NULL) == ETCD_OK);

    HARMLESS(etcd_lease_info_ttl_ms(NULL) == 0 && etcd_lease_info_granted_ttl_ms(NULL) == 0);
    HARMLESS(etcd_lease_info_key_count(NULL) == 0 && etcd_lease_info_key(NULL, 0, &len) == NULL && len == 0);
    HARMLESS(etcd_leases_len(NULL) == 0 && etcd_leases_get(NULL, 0) == 0);
    etcd_lease_info_free(NULL);
    etcd_leases_free(NULL);
}

static void test_sessions(etcd_client *client)
{
    etcd_session *session = (etcd_session *)&session;
    etcd_context *context = etcd_session_context(NULL, NULL);
    etcd_future *future = etcd_session_new_async(client, NULL, 0);

    REFUSED("client", etcd_session_new(NULL, NULL, 0, &session, &error));
    HARMLESS(session == NULL);
    REFUSED("session", etcd_session_new(client, NULL, 0, NULL, &error));
    REFUSED("client", etcd_session_resume(NULL, NULL, 1, &session, &error));
    REFUSED("session", etcd_session_resume(client, NULL, 1, NULL, &error));
    REFUSED("session", etcd_session_close(NULL, NULL, &error));
    REFUSED_LATER("client", etcd_session_new_async(NULL, NULL, 0));
    REFUSED_LATER("client", etcd_session_resume_async(NULL, NULL, 1));
    REFUSED_LATER("session", etcd_session_close_async(NULL, NULL));
    INVALID(etcd_session_status(NULL));
    INVALID(etcd_session_detach(NULL));
    HARMLESS(etcd_session_lease(NULL) == 0 && etcd_session_left_ms(NULL) == 0);
    HARMLESS(etcd_context_status(context) == ETCD_ERR_LEASE_LOST);
    etcd_session_free(NULL);

    HARMLESS(etcd_future_wait(future, -1) == ETCD_OK);
    REFUSED("future", etcd_future_take_session(NULL, &session, &error));
    REFUSED("session", etcd_future_take_session(future, NULL, &error));
    FINE(etcd_future_take_session(future, &session, &error));
    etcd_future_free(future);
    etcd_session_free(session);
    etcd_context_free(context);
}

static void test_registrations(etcd_client *client)
{
    etcd_registration *registration = (etcd_registration *)&registration;

    REFUSED("client", etcd_registration_new(NULL, "a", 1, "v", 1, 0, &registration, &error));
    HARMLESS(registration == NULL);
    REFUSED("key", etcd_registration_new(client, NULL, 0, "v", 1, 0, &registration, &error));
    REFUSED("value", etcd_registration_new(client, "a", 1, NULL, 1, 0, &registration, &error));
    REFUSED("registration", etcd_registration_new(client, "a", 1, "v", 1, 0, NULL, &error));
    REFUSED("registration", etcd_registration_wait(NULL, NULL, &error));
    REFUSED("registration", etcd_registration_close(NULL, NULL, &error));
    INVALID(etcd_registration_set_value(NULL, "v", 1));
    etcd_registration_free(NULL);

    FINE(etcd_registration_new(client, test_key("a"), ETCD_STRLEN, NULL, 0, 0, &registration, &error));
    INVALID(etcd_registration_set_value(registration, NULL, 1));
    HARMLESS(etcd_registration_wait(registration, NULL, NULL) == ETCD_OK);
    etcd_registration_free(registration);
}

int main(void)
{
    etcd_client *client = test_client();
    test_leases(client);
    test_sessions(client);
    test_registrations(client);
    FINE(etcd_client_close(client, 20000, &error));
    etcd_client_free(client);
    return checks_done();
}
