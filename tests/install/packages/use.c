/* What every installed package must be able to do on $ETCD_ENDPOINTS: set, get, watch, and create a key with a TTL. Prints "ok". */
#include <etcd_client.h>
#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static etcd_error *error;

#define REQUIRE(condition) require(condition, #condition)

static void require(int holds, const char *condition)
{
    if (holds) return;
    fprintf(stderr, "failed: %s\n%s\n", condition, error ? etcd_error_message(error) : "");
    exit(EXIT_FAILURE);
}

static int has_value(const etcd_response *response, const char *expected)
{
    const char *value = etcd_node_value(etcd_response_node(response), NULL);
    return value != NULL && strcmp(value, expected) == 0;
}

int main(void)
{
    etcd_config *config = etcd_config_new();
    etcd_context *context = etcd_context_with_timeout_ms(NULL, 60000);
    etcd_watcher_options *after = etcd_watcher_options_new();
    etcd_set_options *expiring = etcd_set_options_new();
    etcd_client *client = NULL;
    etcd_watcher *watcher = NULL;
    etcd_response *set = NULL, *got = NULL, *event = NULL, *created = NULL;
    char new_key[64];

    REQUIRE(etcd_config_add_endpoint(config, getenv("ETCD_ENDPOINTS")) == ETCD_OK);
    REQUIRE(etcd_client_new(config, &client, &error) == ETCD_OK);

    REQUIRE(etcd_keys_set(client, context, "/packages/c", "first", ETCD_STRLEN, NULL, &set, &error) == ETCD_OK);
    REQUIRE(etcd_keys_get(client, context, "/packages/c", NULL, &got, &error) == ETCD_OK);
    REQUIRE(has_value(got, "first"));

    uint64_t index = etcd_node_modified_index(etcd_response_node(set));
    REQUIRE(etcd_watcher_options_set_after_index(after, index) == ETCD_OK);
    REQUIRE(etcd_watcher_new(client, "/packages/c", after, &watcher, &error) == ETCD_OK);
    REQUIRE(etcd_keys_set(client, context, "/packages/c", "second", ETCD_STRLEN, NULL, NULL, &error) == ETCD_OK);
    REQUIRE(etcd_watcher_next(watcher, context, &event, &error) == ETCD_OK);
    REQUIRE(has_value(event, "second"));

    snprintf(new_key, sizeof new_key, "/packages/c-%" PRIu64, index);
    REQUIRE(etcd_set_options_set_prev_exist(expiring, ETCD_PREV_NO_EXIST) == ETCD_OK);
    REQUIRE(etcd_set_options_set_ttl_ms(expiring, 60000) == ETCD_OK);
    REQUIRE(etcd_keys_set(client, context, new_key, "for a minute", ETCD_STRLEN, expiring, &created, &error) == ETCD_OK);
    int64_t ttl = etcd_node_ttl(etcd_response_node(created));
    REQUIRE(ttl > 0 && ttl <= 60);

    etcd_response_free(created);
    etcd_response_free(event);
    etcd_response_free(got);
    etcd_response_free(set);
    etcd_watcher_free(watcher);
    etcd_client_free(client);
    etcd_set_options_free(expiring);
    etcd_watcher_options_free(after);
    etcd_context_free(context);
    etcd_config_free(config);
    puts("ok");
    return EXIT_SUCCESS;
}
