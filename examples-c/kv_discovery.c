/* Service discovery with a local table: each request finds an instance without asking etcd, also during an outage. */
#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>

#define SERVICES "/example/instances/"

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

/* Stands for an instance that starts elsewhere. If it crashed, its key would expire after a minute. */
static etcd_registration *start_instance(etcd_client *client, const char *key, const char *address)
{
    etcd_registration *instance = NULL;
    etcd_error *error = NULL;
    must(etcd_registration_new(client, key, ETCD_STRLEN, address, ETCD_STRLEN, 60000, &instance, &error), key, &error);
    must(etcd_registration_wait(instance, NULL, &error), key, &error);
    return instance;
}

static void stop_instance(etcd_registration *instance)
{
    etcd_error *error = NULL;
    must(etcd_registration_close(instance, NULL, &error), "close", &error);
    etcd_registration_free(instance);
}

/* Chooses the instances of a service in turn. Any number of threads could do this at once. */
static void route(etcd_mirror *table, const char *service, size_t request)
{
    etcd_kv_get_options *all = etcd_kv_get_options_new();
    etcd_kv_response *instances = NULL;
    etcd_error *error = NULL;
    etcd_kv_get_options_set_prefix(all, 1);
    must(etcd_mirror_get(table, service, ETCD_STRLEN, all, &instances, &error), "get", &error);
    size_t count = etcd_kv_response_len(instances);
    const char *address = count > 0 ? etcd_kv_value(etcd_kv_response_get(instances, request % count), NULL) : "no instance";
    printf("request %zu: %s\n", request, address);
    etcd_kv_response_free(instances);
    etcd_kv_get_options_free(all);
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    etcd_registration *first = start_instance(client, SERVICES "web/1", "web1:80");
    etcd_registration *second = start_instance(client, SERVICES "web/2", "web2:80");
    etcd_mirror *table = NULL;

    must(etcd_mirror_new(client, SERVICES, ETCD_STRLEN, &table, &error), "mirror", &error);
    etcd_context *start = etcd_context_with_timeout_ms(NULL, 10000);
    must(etcd_mirror_wait(table, start, 0, &error), "first state", &error);
    etcd_context_free(start);
    route(table, SERVICES "web/", 0);
    route(table, SERVICES "web/", 1);

    stop_instance(first);
    /* The table follows by itself. This wait only makes the output predictable. */
    must(etcd_mirror_wait(table, NULL, -1, &error), "wait", &error);
    route(table, SERVICES "web/", 2);
    route(table, SERVICES "mail/", 3);

    stop_instance(second);
    etcd_mirror_free(table);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
