/* The v3 API: put two keys, get them by their prefix, and delete them. */
#include <etcd_client.h>

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    must(etcd_kv_put(client, NULL, "/example/db/host", ETCD_STRLEN, "example.org", ETCD_STRLEN, NULL, NULL, &error), "put", &error);
    must(etcd_kv_put(client, NULL, "/example/db/port", ETCD_STRLEN, "5432", ETCD_STRLEN, NULL, NULL, &error), "put", &error);

    /* A setter needs no check: if it fails, so does the call that gets the options. */
    etcd_kv_get_options *get_all = etcd_kv_get_options_new();
    etcd_kv_get_options_set_prefix(get_all, 1);
    must(etcd_kv_get(client, NULL, "/example/db/", ETCD_STRLEN, get_all, &response, &error), "get", &error);
    for (size_t i = 0; i < etcd_kv_response_len(response); i++) {
        const etcd_kv *kv = etcd_kv_response_get(response, i);
        printf("%s = %s (revision %" PRId64 ")\n", etcd_kv_key(kv, NULL), etcd_kv_value(kv, NULL), etcd_kv_mod_revision(kv));
    }
    etcd_kv_response_free(response);
    etcd_kv_get_options_free(get_all);

    etcd_kv_delete_options *delete_all = etcd_kv_delete_options_new();
    etcd_kv_delete_options_set_prefix(delete_all, 1);
    must(etcd_kv_delete(client, NULL, "/example/db/", ETCD_STRLEN, delete_all, &response, &error), "delete", &error);
    printf("deleted %" PRId64 " keys\n", etcd_kv_response_count(response));
    etcd_kv_response_free(response);
    etcd_kv_delete_options_free(delete_all);

    etcd_client_free(client);
    return EXIT_SUCCESS;
}
