/* scan URL fill=KEYS: writes that many keys of 500 bytes below /scan/.
 * scan URL keys=KEYS page_len=N: scans them, and prints the time and the memory that this took, as JSON. */
#define _POSIX_C_SOURCE 200809L

#include "connect.h"

#define PREFIX "/scan/"
#define VALUE_BYTES 500
#define PUTS_PER_TRANSACTION 128

static void fill(etcd_client *client, long keys)
{
    etcd_context *unlimited = etcd_context_new(NULL);
    etcd_error *error = NULL;
    char key[32], value[VALUE_BYTES];
    memset(value, 'v', sizeof value);
    for (long next = 0; next < keys;) {
        etcd_kv_txn *txn = etcd_kv_txn_new();
        for (int puts = 0; puts < PUTS_PER_TRANSACTION && next < keys; puts++) {
            snprintf(key, sizeof key, PREFIX "%09ld", next++);
            must(etcd_kv_txn_put(txn, key, ETCD_STRLEN, value, sizeof value, NULL), "put", NULL);
        }
        must(etcd_kv_commit(client, unlimited, txn, NULL, &error), "commit", &error);
        etcd_kv_txn_free(txn);
    }
    etcd_context_free(unlimited);
}

/* The size of the page's packed form, without allocating that. */
static size_t bytes_of(const etcd_kv_response *page)
{
    size_t bytes = 0, key_len, value_len;
    for (size_t i = 0; i < etcd_kv_response_len(page); i++) {
        etcd_kv_key(etcd_kv_response_get(page, i), &key_len);
        etcd_kv_value(etcd_kv_response_get(page, i), &value_len);
        bytes += key_len + value_len + 6 * sizeof(int64_t);
    }
    return bytes;
}

/* Returns the number of keys. */
static size_t measure(etcd_client *client, long page_len)
{
    etcd_kv_get_options *options = etcd_kv_get_options_new();
    etcd_kv_scan *scan = NULL;
    etcd_kv_response *page = NULL;
    etcd_error *error = NULL;
    size_t keys = 0, pages = 0, largest = 0;
    uint64_t started = now_ns();

    /* The memory of a connected client is not the scan's. */
    must(etcd_kv_get(client, NULL, PREFIX, ETCD_STRLEN, NULL, NULL, &error), "get", &error);
    long before_kb = resident_kb();

    must(etcd_kv_get_options_set_prefix(options, 1), "prefix", NULL);
    must(etcd_kv_scan_new(client, PREFIX, ETCD_STRLEN, options, page_len, &scan, &error), "scan", &error);
    for (;; pages++) {
        must(etcd_kv_scan_next(scan, NULL, &page, &error), "page", &error);
        if (page == NULL) break;
        size_t bytes = bytes_of(page);
        if (bytes > largest) largest = bytes;
        keys += etcd_kv_response_len(page);
        etcd_kv_response_free(page);
    }
    long added_kb = peak_kb() - before_kb;
    printf("{\"seconds\": %.3f, \"pages\": %zu, \"page_kb\": %zu, \"added_kb\": %ld}\n", (double)(now_ns() - started) / 1e9, pages,
           largest / 1024, added_kb);
    etcd_kv_scan_free(scan);
    etcd_kv_get_options_free(options);
    return keys;
}

int main(int argc, char **argv)
{
    if (argc < 3) {
        fprintf(stderr, "usage: scan URL fill=KEYS, or scan URL keys=KEYS page_len=N\n");
        return EXIT_FAILURE;
    }
    etcd_client *client = connect_client(argv[1], argc, argv);
    size_t expected = (size_t)number_argument(argc, argv, "keys", 0), found = 0;
    fill(client, (long)number_argument(argc, argv, "fill", 0));
    if (expected > 0) found = measure(client, (long)number_argument(argc, argv, "page_len", 0));
    etcd_client_free(client);
    if (found != expected) fprintf(stderr, "the scan found %zu keys of %zu\n", found, expected);
    return found == expected ? EXIT_SUCCESS : EXIT_FAILURE;
}
