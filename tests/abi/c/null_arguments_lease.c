/* Live leases, sessions and registrations with NULL arguments. */
#include "refused.h"

static void test_leases(etcd_client *client)
{
    int64_t lease = 0;

    FINE(etcd_lease_grant(client, NULL, 1000, 0, NULL, NULL, &error));
    FINE(etcd_lease_grant(client, NULL, 600000, 0, &lease, NULL, &error));
    FINE(etcd_lease_keep_alive(client, NULL, lease, NULL, &error));
    FINE(etcd_lease_get(client, NULL, lease, 1, NULL, &error));
    FINE(etcd_lease_list(client, NULL, NULL, &error));
    HARMLESS(etcd_lease_revoke(client, NULL, lease, NULL) == ETCD_OK);
}

static void test_sessions(etcd_client *client)
{
    etcd_session *session = NULL;
    etcd_future *future = etcd_session_new_async(client, NULL, 0);

    REFUSED("session", etcd_session_new(client, NULL, 0, NULL, &error));
    REFUSED("session", etcd_session_resume(client, NULL, 1, NULL, &error));

    HARMLESS(etcd_future_wait(future, -1) == ETCD_OK);
    REFUSED("session", etcd_future_take_session(future, NULL, &error));
    FINE(etcd_future_take_session(future, &session, &error));
    etcd_future_free(future);
    etcd_session_free(session);
}

static void test_registrations(etcd_client *client)
{
    etcd_registration *registration = NULL;

    REFUSED("key", etcd_registration_new(client, NULL, 0, "v", 1, 0, &registration, &error));
    REFUSED("registration", etcd_registration_new(client, "a", 1, "v", 1, 0, NULL, &error));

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
