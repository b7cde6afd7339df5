/* fill URL [NAME=VALUE...]: writes the keys of benches/programs/c/workload.h. */
#define _POSIX_C_SOURCE 200809L

#include "connect.h"
#include "workload.h"

#define OWN_KEYS 256

static void put(etcd_client *client, const char *key, size_t length)
{
    static char value[LARGE_LENGTH];
    etcd_error *error = NULL;
    memset(value, 'v', length);
    must(etcd_kv_put(client, NULL, key, ETCD_STRLEN, value, length, NULL, NULL, &error), key, &error);
}

int main(int argc, char **argv)
{
    if (argc < 2) {
        fprintf(stderr, "usage: fill URL [NAME=VALUE...]\n");
        return EXIT_FAILURE;
    }
    etcd_client *client = connect_client(argv[1], argc, argv);
    char key[KEY_SIZE];
    put(client, workloads[LARGE].key, LARGE_LENGTH);
    for (unsigned thread = 0; thread < OWN_KEYS; thread++) {
        write_key(key, OWN, thread);
        put(client, key, VALUE_LENGTH);
    }
    for (unsigned child = 0; child < DIRECTORY_CHILDREN; child++) {
        snprintf(key, sizeof key, "%s/child-%06u", workloads[DIRECTORY].key, child);
        put(client, key, CHILD_LENGTH);
    }
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
