/* Reads a range page by page. All pages show one revision, even though the keys are deleted after the first page. */
#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>

#define ITEMS "/example/items/"

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static void put_items(etcd_client *client, int count)
{
    for (int i = 0; i < count; i++) {
        etcd_error *error = NULL;
        char key[64];
        snprintf(key, sizeof key, ITEMS "%02d", i);
        must(etcd_kv_put(client, NULL, key, ETCD_STRLEN, "value", ETCD_STRLEN, NULL, NULL, &error), "put", &error);
    }
}

static void delete_items(etcd_client *client)
{
    etcd_kv_delete_options *all = etcd_kv_delete_options_new();
    etcd_error *error = NULL;
    etcd_kv_delete_options_set_prefix(all, 1);
    must(etcd_kv_delete(client, NULL, ITEMS, ETCD_STRLEN, all, NULL, &error), "delete", &error);
    etcd_kv_delete_options_free(all);
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_kv_get_options *prefix = etcd_kv_get_options_new();
    etcd_kv_scan *scan = NULL;
    etcd_error *error = NULL;
    size_t total = 0;

    must(etcd_client_from_env(&client, &error), "client", &error);
    put_items(client, 25);
    etcd_kv_get_options_set_prefix(prefix, 1);
    /* At most 10 keys on a page; 0 would let the library choose. */
    must(etcd_kv_scan_new(client, ITEMS, ETCD_STRLEN, prefix, 10, &scan, &error), "scan", &error);
    for (;;) {
        etcd_kv_response *page = NULL;
        must(etcd_kv_scan_next(scan, NULL, &page, &error), "page", &error);
        if (page == NULL) break;
        if (total == 0) delete_items(client);
        printf("%zu keys from %s\n", etcd_kv_response_len(page), etcd_kv_key(etcd_kv_response_get(page, 0), NULL));
        total += etcd_kv_response_len(page);
        etcd_kv_response_free(page);
    }
    printf("%zu keys in all\n", total);

    etcd_kv_scan_free(scan);
    etcd_kv_get_options_free(prefix);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
