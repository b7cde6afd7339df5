#include "commands.h"
#include "failure.h"
#include "stdin_value.h"
#include "write.h"

#include <stdlib.h>
#include <string.h>

static etcd_set_options *conditions(const struct options *options)
{
    etcd_set_options *how = etcd_set_options_new();

    if (options->create) must(etcd_set_options_set_prev_exist(how, ETCD_PREV_NO_EXIST), "--create");
    if (options->update) must(etcd_set_options_set_prev_exist(how, ETCD_PREV_EXIST), "--update");
    if (options->prev_value) must(etcd_set_options_set_prev_value(how, options->prev_value, ETCD_STRLEN), "--prev-value");
    if (options->prev_index) must(etcd_set_options_set_prev_index(how, options->prev_index), "--prev-index");
    if (options->ttl_ms) must(etcd_set_options_set_ttl_ms(how, options->ttl_ms), "--ttl");
    return how;
}

int command_set(const struct options *options, etcd_client *client)
{
    const char *key = options->arguments[0], *value = options->arguments[1];
    size_t length = strlen(value);
    etcd_set_options *how = conditions(options);
    char *from_stdin = NULL;
    etcd_response *response = NULL;
    etcd_error *error = NULL;

    if (strcmp(value, "-") == 0 && options->literal_from > 1) {
        from_stdin = read_stdin("set", &length);
        if (!from_stdin) {
            etcd_set_options_free(how);
            return EXIT_OTHER;
        }
        value = from_stdin;
    }
    etcd_status status = etcd_keys_set(client, NULL, key, value, length, how, &response, &error);
    etcd_set_options_free(how);
    free(from_stdin);
    return end_write(options, status, response, error);
}
