/* Reads the cluster's state for mirror.c: first to fill the copy, and at the end to check it. */
#include "mirror_copy.h"

static const struct entry *find(const struct copy *copy, const char *key)
{
    for (size_t i = 0; i < copy->count; i++)
        if (strcmp(copy->entries[i].key, key) == 0) return &copy->entries[i];
    return NULL;
}

/* Reads the state with quorum. Sets `index` even if the prefix does not exist. */
static struct copy read_state(etcd_client *client, uint64_t *index)
{
    etcd_get_options *options = etcd_get_options_new();
    struct copy copy = {NULL, 0};
    etcd_response *response = NULL;
    etcd_error *error = NULL;

    must(etcd_get_options_set_recursive(options, 1), "options", NULL);
    must(etcd_get_options_set_quorum(options, 1), "options", NULL);
    etcd_status status = etcd_keys_get(client, NULL, prefix, options, &response, &error);
    if (!etcd_error_is_key_not_found(error)) must(status, "get", &error);
    *index = response ? etcd_response_index(response) : etcd_error_api_index(error);
    remember(&copy, etcd_response_node(response));
    etcd_error_free(error);
    etcd_response_free(response);
    etcd_get_options_free(options);
    return copy;
}

static size_t count_differences(const struct copy *ours, const struct copy *theirs)
{
    size_t differences = 0;

    for (size_t i = 0; i < theirs->count; i++) {
        const struct entry *their = &theirs->entries[i], *our = find(ours, their->key);
        if (our && strcmp(our->value, their->value) == 0 && our->modified_index == their->modified_index) continue;
        printf("%s: %s here, %s there\n", their->key, our ? our->value : "nothing", their->value);
        differences++;
    }
    for (size_t i = 0; i < ours->count; i++) {
        if (find(theirs, ours->entries[i].key)) continue;
        printf("%s: %s here, nothing there\n", ours->entries[i].key, ours->entries[i].value);
        differences++;
    }
    return differences;
}
