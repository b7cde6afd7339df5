/* watch: prints a line for each change until a signal arrives, and continues after recoverable errors. */
#define _POSIX_C_SOURCE 200809L

#include "commands.h"
#include "failure.h"
#include "interruption.h"
#include "output.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

static void print_value(const etcd_node *node)
{
    size_t length = 0;
    const char *value = etcd_node_value(node, &length);

    fwrite(value, 1, length, stdout);
    putchar('\n');
}

static void print_tree(const struct options *options, const etcd_node *node)
{
    size_t key_length = 0, value_length = 0;
    const char *key = etcd_node_key(node, &key_length), *value = etcd_node_value(node, &value_length);

    if (options->value_only) {
        /* A key that is gone gives an empty line, as its delete would have. */
        if (!node) putchar('\n');
        else if (!etcd_node_is_dir(node)) print_value(node);
    } else if (node && !etcd_node_is_dir(node)) {
        printf("%10" PRIu64 " now              ", etcd_node_modified_index(node));
        escaped_bytes(stdout, key, key_length);
        fputs(" = ", stdout);
        escaped_bytes(stdout, value, value_length);
        putchar('\n');
    }
    for (size_t i = 0; i < etcd_node_child_count(node); i++) print_tree(options, etcd_node_child(node, i));
}

static void print_change(const etcd_response *event)
{
    const etcd_node *node = etcd_response_node(event);
    size_t key_length = 0, value_length = 0;
    const char *key = etcd_node_key(node, &key_length), *value = etcd_node_value(node, &value_length);
    etcd_action action = etcd_response_action(event);

    printf("%10" PRIu64 " %-16s ", etcd_node_modified_index(node), etcd_response_action_name(event));
    escaped_bytes(stdout, key, key_length);
    if (etcd_node_is_dir(node)) putchar('/');
    else if (action != ETCD_ACTION_DELETE && action != ETCD_ACTION_COMPARE_AND_DELETE && action != ETCD_ACTION_EXPIRE) {
        fputs(" = ", stdout);
        escaped_bytes(stdout, value, value_length);
    }
    putchar('\n');
}

static void print_event(const struct options *options, const etcd_response *event)
{
    size_t length = 0;
    if (options->json) {
        const char *json = etcd_response_json(event, &length);
        if (json) fwrite(json, 1, length, stdout);
        putchar('\n');
    } else if (etcd_response_action(event) == ETCD_ACTION_RESYNC) {
        fprintf(options->value_only ? stderr : stdout, "%10" PRIu64 " resync           etcd has forgotten what happened meanwhile; what is there now:\n",
                etcd_response_index(event));
        print_tree(options, etcd_response_node(event));
    } else if (options->value_only) {
        print_value(etcd_response_node(event));
    } else {
        print_change(event);
    }
}

static int follow(const struct options *options, etcd_watcher *watcher, const etcd_context *running)
{
    etcd_status last = ETCD_OK;
    uint64_t seen = 0;

    while (options->count == 0 || seen < options->count) {
        etcd_response *event = NULL;
        etcd_error *error = NULL;
        etcd_status status = etcd_watcher_next(watcher, running, &event, &error);

        if (status == ETCD_OK) {
            print_event(options, event);
            etcd_response_free(event);
            seen++;
            last = ETCD_OK;
            int code = flush_output();
            if (code != EXIT_OK) return code;
        } else if (status == ETCD_ERR_CANCELED) {
            etcd_error_free(error);
            return EXIT_OK;
        } else if (etcd_error_is_transient(error)) {
            /* Report the error once, not every 3 seconds while it lasts. */
            if (status != last) {
                print_failure(options, options->arguments[0], status, error);
                if (!options->json) fputs("  The watch goes on by itself, and misses nothing.\n", stderr);
            }
            etcd_error_free(error);
            last = status;
        } else {
            return report_failure(options, options->arguments[0], status, error);
        }
    }
    return EXIT_OK;
}

int command_watch(const struct options *options, etcd_client *client)
{
    etcd_watcher_options *how = etcd_watcher_options_new();
    etcd_watcher *watcher = NULL;
    etcd_error *error = NULL;
    struct interruption interruption;

    must(etcd_watcher_options_set_recursive(how, options->recursive), "--recursive");
    must(etcd_watcher_options_set_after_index(how, options->after_index), "--after");
    must(etcd_watcher_options_set_resync(how, 1), "resync");
    etcd_status status = etcd_watcher_new(client, options->arguments[0], how, &watcher, &error);
    etcd_watcher_options_free(how);
    if (status != ETCD_OK) return report_failure(options, options->arguments[0], status, error);
    catch_interruption(&interruption, options->has_timeout ? options->timeout_ms : 0);
    int code = follow(options, watcher, interruption.context);
    etcd_watcher_free(watcher);
    free_interruption(&interruption);
    return code;
}
