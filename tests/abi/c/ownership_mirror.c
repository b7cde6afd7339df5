/* A response with all keys of a mirror shares their memory, and still outlives both their changes and the mirror. */
#include "refused.h"

int main(void)
{
    etcd_client *client = test_client();
    etcd_mirror *mirror = NULL;
    etcd_kv_response *local = NULL, *remote = NULL;
    etcd_kv_get_options *all = etcd_kv_get_options_new();
    etcd_kv_get_options_set_prefix(all, 1);

    FINE(etcd_kv_put(client, NULL, test_key("all/a"), ETCD_STRLEN, "first", ETCD_STRLEN, NULL, NULL, &error));
    FINE(etcd_kv_put(client, NULL, test_key("all/b"), ETCD_STRLEN, "second", ETCD_STRLEN, NULL, NULL, &error));
    FINE(etcd_mirror_new(client, test_key("all/"), ETCD_STRLEN, &mirror, &error));
    FINE(etcd_mirror_wait(mirror, NULL, -1, &error));
    FINE(etcd_mirror_get(mirror, test_key("all/"), ETCD_STRLEN, all, &local, &error));
    FINE(etcd_kv_get(client, NULL, test_key("all/"), ETCD_STRLEN, all, &remote, &error));

    remove_test_kvs(client);
    FINE(etcd_mirror_wait(mirror, NULL, -1, &error));
    etcd_mirror_free(mirror);
    FINE(etcd_client_close(client, 60000, &error));
    etcd_client_free(client);

    size_t local_len = 0, remote_len = 0;
    const char *local_block = etcd_kv_response_packed(local, &local_len), *remote_block = etcd_kv_response_packed(remote, &remote_len);
    CHECK_TEXT("second", etcd_kv_value(etcd_kv_response_get(local, 1), NULL), "the value");
    CHECK(local_len == remote_len && memcmp(local_block, remote_block, local_len) == 0, "the packed form is that of etcd's response");
    etcd_kv_response_free(local);
    etcd_kv_response_free(remote);
    etcd_kv_get_options_free(all);
    return checks_done();
}
