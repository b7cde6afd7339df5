/* Each form of asking for a lock, and each asynchronous call on a lock, a session or a lease, has its effect. */
#include "awaited.h"

enum { TTL_MS = 600000, READER = ETCD_LOCK_SHARED | ETCD_LOCK_NO_WAIT };

static etcd_client *client;

static etcd_kv_response *holder_of(const char *name)
{
    etcd_kv_response *holder = NULL;
    TAKE(etcd_lock_holder_async(client, NULL, test_key(name), ETCD_STRLEN), etcd_future_take_kv_response, &holder);
    return holder;
}

static void check_entry(const etcd_lock *lock, const char *value)
{
    etcd_kv_response *response = NULL;
    etcd_lease_info *lease = NULL;
    FINE(etcd_kv_get(client, NULL, etcd_lock_key(lock, NULL), ETCD_STRLEN, NULL, &response, &error));
    CHECK_TEXT(value, etcd_kv_value(etcd_kv_response_get(response, 0), NULL), "the value of the entry");
    FINE(etcd_lease_get(client, NULL, etcd_kv_lease(etcd_kv_response_get(response, 0)), 0, &lease, &error));
    HARMLESS(etcd_lease_info_granted_ttl_ms(lease) == TTL_MS);
    etcd_lease_info_free(lease);
    etcd_kv_response_free(response);
}

/* Three readers hold the lock together only if each call has passed its flags on. */
static void test_flags(etcd_session *session)
{
    etcd_lock *locks[3] = {};
    const char *values[] = {"0", "1", "2"};
    const char *name = test_key("shared");
    FINE(etcd_client_lock_with_flags(client, NULL, name, ETCD_STRLEN, values[0], 1, TTL_MS, READER, &locks[0], &error));
    TAKE(etcd_client_lock_with_flags_async(client, NULL, name, ETCD_STRLEN, values[1], 1, TTL_MS, READER), etcd_future_take_lock, &locks[1]);
    ENDS_WITH(ETCD_ERR_LOCKED, etcd_lock_acquire_with_flags_async(session, NULL, name, ETCD_STRLEN, NULL, 0, ETCD_LOCK_NO_WAIT));
    TAKE(etcd_lock_acquire_with_flags_async(session, NULL, name, ETCD_STRLEN, values[2], 1, READER), etcd_future_take_lock, &locks[2]);
    for (size_t index = 0; index < 3; index++) {
        check_entry(locks[index], values[index]);
        DONE(etcd_lock_release_async(locks[index], NULL));
        etcd_lock_free(locks[index]);
    }
}

static void test_a_holder(etcd_session *session)
{
    etcd_lock *lock = NULL;
    FINE(etcd_lock_acquire(session, NULL, test_key("held"), ETCD_STRLEN, "old", ETCD_STRLEN, &lock, &error));
    etcd_kv_response *holder = holder_of("held");
    CHECK_TEXT("old", etcd_kv_value(etcd_kv_response_get(holder, 0), NULL), "the holder's value");
    int64_t known = etcd_kv_mod_revision(etcd_kv_response_get(holder, 0));
    etcd_kv_response_free(holder);

    etcd_context *brief = etcd_context_with_timeout_ms(NULL, 100);
    ENDS_WITH(ETCD_ERR_DEADLINE_EXCEEDED, etcd_lock_observe_async(client, brief, test_key("held"), ETCD_STRLEN, known));
    etcd_context_free(brief);
    DONE(etcd_lock_set_value_async(lock, NULL, "newer", 3));
    TAKE(etcd_lock_observe_async(client, NULL, test_key("held"), ETCD_STRLEN, known), etcd_future_take_kv_response, &holder);
    CHECK_TEXT("new", etcd_kv_value(etcd_kv_response_get(holder, 0), NULL), "the changed value");
    etcd_kv_response_free(holder);

    DONE(etcd_lock_release_async(lock, NULL));
    holder = holder_of("held");
    HARMLESS(etcd_kv_response_len(holder) == 0);
    etcd_kv_response_free(holder);
    etcd_lock_free(lock);
}

static void test_a_lock_of_a_lease(void)
{
    int64_t lease = 0, ttl_ms = 0;
    etcd_kv_response *entry = NULL;
    FINE(etcd_lease_grant(client, NULL, TTL_MS, 0, &lease, NULL, &error));
    FINE(etcd_lock_acquire_for_lease(client, NULL, test_key("leased"), ETCD_STRLEN, "value", ETCD_STRLEN, lease, &entry, &error));
    etcd_kv_response *holder = holder_of("leased");
    HARMLESS(etcd_kv_lease(etcd_kv_response_get(entry, 0)) == lease);
    CHECK_TEXT("value", etcd_kv_value(etcd_kv_response_get(holder, 0), NULL), "the holder's value");
    etcd_kv_response_free(holder);
    etcd_kv_response_free(entry);

    TAKE(etcd_lease_keep_alive_async(client, NULL, lease), etcd_future_take_lease, NULL, &ttl_ms);
    HARMLESS(ttl_ms == TTL_MS);
    FINE(etcd_lease_revoke(client, NULL, lease, &error));
}

static bool is_listed(int64_t lease)
{
    etcd_leases *leases = NULL;
    bool is_found = false;
    TAKE(etcd_lease_list_async(client, NULL), etcd_future_take_leases, &leases);
    for (size_t index = 0; index < etcd_leases_len(leases); index++) {
        if (etcd_leases_get(leases, index) == lease) is_found = true;
    }
    etcd_leases_free(leases);
    return is_found;
}

static void test_a_handover(etcd_session *session)
{
    etcd_session *resumed = NULL;
    int64_t lease = etcd_session_lease(session);
    HARMLESS(etcd_session_detach(session) == ETCD_OK);
    ENDS_WITH(ETCD_ERR_CLOSED, etcd_lock_acquire_with_flags_async(session, NULL, test_key("late"), ETCD_STRLEN, NULL, 0, 0));
    TAKE(etcd_session_resume_async(client, NULL, lease), etcd_future_take_session, &resumed);
    HARMLESS(etcd_session_lease(resumed) == lease && is_listed(lease));
    DONE(etcd_session_close_async(resumed, NULL));
    HARMLESS(!is_listed(lease));
    etcd_session_free(resumed);
}

int main(void)
{
    etcd_session *session = NULL;
    client = test_client();
    FINE(etcd_session_new(client, NULL, TTL_MS, &session, &error));
    test_flags(session);
    test_a_holder(session);
    test_a_lock_of_a_lease();
    test_a_handover(session);
    etcd_session_free(session);
    FINE(etcd_client_close(client, PATIENCE_MS, &error));
    etcd_client_free(client);
    return checks_done();
}
