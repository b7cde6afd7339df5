#include "commands.h"
#include "failure.h"
#include "output.h"

#include <inttypes.h>

static int print_value(const struct options *options, const etcd_response *response)
{
    const etcd_node *node = etcd_response_node(response);
    size_t length = 0;
    const char *value = etcd_node_value(node, &length);

    if (options->json) {
        const char *json = etcd_response_json(response, &length);
        if (json) fwrite(json, 1, length, stdout);
        putchar('\n');
        return json ? EXIT_OK : EXIT_OTHER;
    }
    if (etcd_node_is_dir(node)) {
        fprintf(stderr, "etcdc: get %s: it is a directory: 'etcdc ls' lists it\n", options->arguments[0]);
        return EXIT_REFUSED;
    }
    fwrite(value, 1, length, stdout);
    if (!options->value_only) putchar('\n');
    if (options->verbosity > 0)
        fprintf(stderr, "etcdc: modified at index %" PRIu64 ", store at index %" PRIu64 ", TTL %" PRId64 " s (%s)\n",
                etcd_node_modified_index(node), etcd_response_index(response), etcd_node_ttl(node),
                etcd_node_ttl_is_guessed(node) ? "a guess" : "0 = none");
    return EXIT_OK;
}

int command_get(const struct options *options, etcd_client *client)
{
    etcd_get_options *how = etcd_get_options_new();
    etcd_response *response = NULL;
    etcd_error *error = NULL;

    if (options->stale) must(etcd_get_options_set_quorum(how, 0), "--stale");
    must(etcd_get_options_set_no_ttls(how, options->verbosity <= 0 && !options->json), "get");
    etcd_status status = etcd_keys_get(client, NULL, options->arguments[0], how, &response, &error);
    etcd_get_options_free(how);
    if (status != ETCD_OK) return report_failure(options, options->arguments[0], status, error);
    int code = print_value(options, response);
    etcd_response_free(response);
    return code;
}
