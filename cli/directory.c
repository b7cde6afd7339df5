/* mk creates a directory; rm removes a key or a directory. */
#include "commands.h"
#include "failure.h"
#include "write.h"

int command_mk(const struct options *options, etcd_client *client)
{
    etcd_set_options *how = etcd_set_options_new();
    etcd_response *response = NULL;
    etcd_error *error = NULL;

    must(etcd_set_options_set_dir(how, 1), "mk");
    /* Without this, etcd would replace an existing key with an empty directory. */
    must(etcd_set_options_set_prev_exist(how, ETCD_PREV_NO_EXIST), "mk");
    if (options->ttl_ms) must(etcd_set_options_set_ttl_ms(how, options->ttl_ms), "--ttl");
    etcd_status status = etcd_keys_set(client, NULL, options->arguments[0], NULL, 0, how, &response, &error);
    etcd_set_options_free(how);
    return end_write(options, status, response, error);
}

int command_rm(const struct options *options, etcd_client *client)
{
    etcd_delete_options *how = etcd_delete_options_new();
    etcd_response *response = NULL;
    etcd_error *error = NULL;

    if (options->prev_value)
        must(etcd_delete_options_set_prev_value(how, options->prev_value, ETCD_STRLEN), "--prev-value");
    if (options->prev_index) must(etcd_delete_options_set_prev_index(how, options->prev_index), "--prev-index");
    must(etcd_delete_options_set_recursive(how, options->recursive), "--recursive");
    must(etcd_delete_options_set_dir(how, options->directory), "--dir");
    etcd_status status = etcd_keys_delete(client, NULL, options->arguments[0], how, &response, &error);
    etcd_delete_options_free(how);
    return end_write(options, status, response, error);
}
