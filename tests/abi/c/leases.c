/* What a lease, a session, a lock and a key with a TTL tell about themselves. */
#include "refused.h"

enum { TTL_MS = 600000 };

static bool is_listed(etcd_client *client, int64_t lease)
{
    etcd_leases *leases = NULL;
    bool is_found = false;
    FINE(etcd_lease_list(client, NULL, &leases, &error));
    for (size_t index = 0; index < etcd_leases_len(leases); index++) {
        if (etcd_leases_get(leases, index) == lease) is_found = true;
    }
    etcd_leases_free(leases);
    return is_found;
}

static void test_lease(etcd_client *client)
{
    int64_t lease = 0;
    int64_t ttl_ms = 0;
    etcd_future *future = etcd_lease_grant_async(client, NULL, TTL_MS, 0);
    FINE(etcd_future_wait(future, -1));
    FINE(etcd_future_take_lease(future, &lease, NULL, &error));
    etcd_future_free(future);
    HARMLESS(is_listed(client, lease));
    FINE(etcd_lease_keep_alive(client, NULL, lease, &ttl_ms, &error));
    HARMLESS(ttl_ms == TTL_MS);
    FINE(etcd_lease_revoke(client, NULL, lease, &error));
    HARMLESS(!is_listed(client, lease));
}

static void test_lock(etcd_client *client, etcd_session *session)
{
    etcd_lock *lock = NULL;
    FINE(etcd_lock_acquire_with_flags(session, NULL, test_key("lock"), ETCD_STRLEN, "us", ETCD_STRLEN, ETCD_LOCK_NO_WAIT, &lock, &error));
    etcd_context *context = etcd_lock_context(lock, NULL);
    HARMLESS(etcd_lock_status(lock) == ETCD_OK && etcd_context_status(context) == ETCD_OK);

    etcd_kv_response *holder = NULL;
    FINE(etcd_lock_observe(client, context, test_key("lock"), ETCD_STRLEN, 0, &holder, &error));
    const etcd_kv *entry = etcd_kv_response_get(holder, 0);
    CHECK_TEXT(etcd_lock_key(lock, NULL), etcd_kv_key(entry, NULL), "the holder's key");
    HARMLESS(etcd_lock_revision(lock) == etcd_kv_create_revision(entry));
    etcd_kv_response_free(holder);

    etcd_lease_info *info = NULL;
    FINE(etcd_lease_get(client, NULL, etcd_session_lease(session), 1, &info, &error));
    HARMLESS(etcd_lease_info_key_count(info) == 1);
    etcd_lease_info_free(info);

    FINE(etcd_lock_release(lock, NULL, &error));
    HARMLESS(etcd_lock_status(lock) != ETCD_OK && etcd_context_status(context) == ETCD_ERR_CANCELED);
    etcd_context_free(context);
    etcd_lock_free(lock);
}

/* Only over v3 does a TTL cost a request. */
static void test_get_without_ttls(void)
{
    etcd_client *client = client_with_protocol(getenv("ETCD_ENDPOINTS"), PATIENCE_MS, ETCD_PROTOCOL_V3);
    etcd_set_options *with_ttl = etcd_set_options_new();
    FINE(etcd_set_options_set_ttl_ms(with_ttl, TTL_MS));
    FINE(etcd_keys_set(client, NULL, test_key("brief"), "value", ETCD_STRLEN, with_ttl, NULL, &error));
    etcd_set_options_free(with_ttl);

    etcd_get_options *options = etcd_get_options_new();
    etcd_response *response = NULL;
    FINE(etcd_get_options_set_no_ttls(options, 1));
    FINE(etcd_keys_get(client, NULL, test_key("brief"), options, &response, &error));
    HARMLESS(etcd_node_ttl_is_guessed(etcd_response_node(response)));
    etcd_response_free(response);
    etcd_get_options_free(options);
    remove_test_keys(client);
    etcd_client_free(client);
}

int main(void)
{
    etcd_client *client = test_client();
    etcd_session *session = NULL;
    test_lease(client);
    test_get_without_ttls();

    FINE(etcd_session_new(client, NULL, TTL_MS, &session, &error));
    HARMLESS(etcd_session_left_ms(session) > TTL_MS / 2 && etcd_session_left_ms(session) <= TTL_MS);
    test_lock(client, session);
    FINE(etcd_session_close(session, NULL, &error));
    HARMLESS(etcd_session_left_ms(session) == 0);
    etcd_session_free(session);
    close_and_free(client);
    return checks_done();
}
