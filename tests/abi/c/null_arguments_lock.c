/* Live sessions and locks with NULL arguments, and a lock that outlives its session and client. */
#include "refused.h"

static void test_acquiring(etcd_client *client, etcd_session *session)
{
    etcd_lock *lock = NULL;
    REFUSED("name", etcd_lock_acquire(session, NULL, NULL, 0, NULL, 0, &lock, &error));
    REFUSED("value", etcd_lock_acquire(session, NULL, "n", 1, NULL, 1, &lock, &error));
    REFUSED("lock", etcd_lock_acquire(session, NULL, "n", 1, NULL, 0, NULL, &error));
    REFUSED("lock", etcd_lock_try(session, NULL, "n", 1, NULL, 0, NULL, &error));
    REFUSED("lock", etcd_client_try_lock(client, NULL, "n", 1, NULL, 0, 0, NULL, &error));
    REFUSED_LATER("name", etcd_lock_try_async(session, NULL, NULL, 1, NULL, 0));

    REFUSED("name", etcd_lock_observe(client, NULL, NULL, 0, 0, NULL, &error));
}

static void test_fences(etcd_client *client, const etcd_lock *lock)
{
    const char *key = test_key("fenced");
    etcd_kv_put_options *put = etcd_kv_put_options_new();
    etcd_kv_delete_options *del = etcd_kv_delete_options_new();
    etcd_kv_txn *txn = etcd_kv_txn_new();
    INVALID(etcd_kv_put_options_set_lock(NULL, lock));
    INVALID(etcd_kv_delete_options_set_lock(NULL, lock));
    INVALID(etcd_kv_txn_set_lock(NULL, lock));
    INVALID(etcd_kv_txn_set_lock(txn, NULL));
    REFUSED("etcd_kv_txn_set_lock", etcd_kv_commit(client, NULL, txn, NULL, &error));

    FINE(etcd_kv_put_options_set_lock(put, lock));
    FINE(etcd_kv_delete_options_set_lock(del, lock));
    FINE(etcd_kv_put(client, NULL, key, ETCD_STRLEN, "v", 1, put, NULL, &error));
    FINE(etcd_kv_delete(client, NULL, key, ETCD_STRLEN, del, NULL, &error));
    INVALID(etcd_kv_txn_put(txn, "k", 1, "v", 1, put));
    INVALID(etcd_kv_txn_delete(txn, "k", 1, del));

    INVALID(etcd_kv_put_options_set_lock(put, NULL));
    INVALID(etcd_kv_delete_options_set_lock(del, NULL));
    REFUSED("_set_lock", etcd_kv_put(client, NULL, key, ETCD_STRLEN, "v", 1, put, NULL, &error));
    REFUSED("_set_lock", etcd_kv_delete(client, NULL, key, ETCD_STRLEN, del, NULL, &error));
    etcd_kv_put_options_free(put);
    etcd_kv_delete_options_free(del);
    etcd_kv_txn_free(txn);
}

int main(void)
{
    etcd_client *client = test_client();
    const char *name = test_key("lock");
    etcd_session *session = NULL;
    etcd_lock *first = NULL, *lock = NULL;
    FINE(etcd_session_new(client, NULL, 600000, &session, &error));
    test_acquiring(client, session);

    FINE(etcd_client_lock(client, NULL, name, ETCD_STRLEN, NULL, 0, 600000, &first, &error));
    etcd_future *waiter = etcd_lock_acquire_async(session, NULL, name, ETCD_STRLEN, NULL, 0);
    FINE(etcd_lock_holder(client, NULL, name, ETCD_STRLEN, NULL, &error));
    FINE(etcd_lock_observe(client, NULL, name, ETCD_STRLEN, 0, NULL, &error));
    etcd_lock_free(first);
    FINE(etcd_future_wait(waiter, -1));
    REFUSED("lock", etcd_future_take_lock(waiter, NULL, &error));
    FINE(etcd_future_take_lock(waiter, &lock, &error));
    etcd_future_free(waiter);
    etcd_session_free(session);

    REFUSED("value", etcd_lock_set_value(lock, NULL, NULL, 1, &error));
    FINE(etcd_lock_set_value(lock, NULL, NULL, 0, &error));
    test_fences(client, lock);
    FINE(etcd_client_close(client, 60000, &error));
    etcd_client_free(client);
    HARMLESS(etcd_lock_status(lock) == ETCD_ERR_LEASE_LOST);
    HARMLESS(strncmp(etcd_lock_key(lock, NULL), name, strlen(name)) == 0);
    etcd_lock_free(lock);
    return checks_done();
}
