/* ls: lists keys one per line, as a tree, with index, TTL and value, or as JSON. */
#include "commands.h"
#include "failure.h"
#include "output.h"

#include <inttypes.h>
#include <string.h>

static void print_json(const etcd_node *node)
{
    size_t key_length = 0, value_length = 0;
    const char *key = etcd_node_key(node, &key_length), *value = etcd_node_value(node, &value_length);

    fputc('{', stdout);
    json_bytes(stdout, "key", key, key_length);
    printf(",\"dir\":%s", etcd_node_is_dir(node) ? "true" : "false");
    if (!etcd_node_is_dir(node)) {
        fputc(',', stdout);
        json_bytes(stdout, "value", value, value_length);
    }
    if (etcd_node_ttl(node) != 0) printf(",\"ttl\":%" PRId64, etcd_node_ttl(node));
    if (etcd_node_ttl_is_guessed(node)) fputs(",\"ttlIsGuessed\":true", stdout);
    printf(",\"createdIndex\":%" PRIu64 ",\"modifiedIndex\":%" PRIu64 "}\n", etcd_node_created_index(node),
           etcd_node_modified_index(node));
}

static void print_line(const struct options *options, const etcd_node *node, int depth)
{
    size_t key_length = 0, value_length = 0;
    const char *key = etcd_node_key(node, &key_length), *value = etcd_node_value(node, &value_length);

    if (options->long_form) printf("%10" PRIu64 " %8" PRId64 "s ", etcd_node_modified_index(node), etcd_node_ttl(node));
    if (options->tree) {
        size_t name = key_length;
        while (name > 0 && key[name - 1] != '/') name--;
        printf("%*s", depth * 2, "");
        key += name;
        key_length -= name;
    }
    fputs(colour(stdout, etcd_node_is_dir(node) ? BLUE : ""), stdout);
    escaped_bytes(stdout, key, key_length);
    if (etcd_node_is_dir(node)) printf("/%s", colour(stdout, PLAIN));
    if (options->long_form && !etcd_node_is_dir(node)) {
        fputs(" = ", stdout);
        escaped_bytes(stdout, value, value_length);
    }
    putchar('\n');
}

static void print_node(const struct options *options, const etcd_node *node, int depth)
{
    if (options->json) print_json(node);
    else print_line(options, node, depth);
    for (size_t i = 0; i < etcd_node_child_count(node); i++) print_node(options, etcd_node_child(node, i), depth + 1);
}

static bool has_guessed_ttl(const etcd_node *node)
{
    for (size_t i = 0; i < etcd_node_child_count(node); i++)
        if (has_guessed_ttl(etcd_node_child(node, i))) return true;
    return etcd_node_ttl_is_guessed(node);
}

int command_ls(const struct options *options, etcd_client *client)
{
    const char *key = options->argument_count > 0 ? options->arguments[0] : "/";
    etcd_get_options *how = etcd_get_options_new();
    etcd_response *response = NULL;
    etcd_error *error = NULL;

    must(etcd_get_options_set_recursive(how, options->recursive || options->tree), "--recursive");
    if (options->stale) must(etcd_get_options_set_quorum(how, 0), "--stale");
    must(etcd_get_options_set_sort(how, 1), "sort");
    must(etcd_get_options_set_no_ttls(how, !options->long_form && !options->json), "ls");
    etcd_status status = etcd_keys_get(client, NULL, key, how, &response, &error);
    etcd_get_options_free(how);
    if (status != ETCD_OK) return report_failure(options, key, status, error);

    const etcd_node *node = etcd_response_node(response);
    if (!etcd_node_is_dir(node)) print_node(options, node, 0);
    for (size_t i = 0; i < etcd_node_child_count(node); i++) print_node(options, etcd_node_child(node, i), 0);
    if (etcd_node_child_count(node) == 0 && strcmp(key, "/") == 0) print_two_apis_hint(options);
    /* Scripts read the columns, so those have no mark. */
    if (options->long_form && !options->json && has_guessed_ttl(node))
        fputs("etcdc: warning: etcd did not tell every TTL, so some are guesses; list again, or see which with --json\n", stderr);
    etcd_response_free(response);
    return EXIT_OK;
}
