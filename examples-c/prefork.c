/* A pre-fork server. The parent reads the configuration, and each worker creates its own client after the fork, because
 * two processes cannot share a connection. */
#define _POSIX_C_SOURCE 200809L

#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#define DIRECTORY "/example/prefork"
#define WORKERS 3

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static const char *key_of(int worker)
{
    static char key[64];
    snprintf(key, sizeof key, DIRECTORY "/worker-%d", worker);
    return key;
}

static void expect_value(etcd_client *client, const char *key, const char *value)
{
    etcd_response *response = NULL;
    etcd_error *error = NULL;
    must(etcd_keys_get(client, NULL, key, NULL, &response, &error), "get", &error);
    printf("%s = %s\n", key, etcd_node_value(etcd_response_node(response), NULL));
    if (strcmp(etcd_node_value(etcd_response_node(response), NULL), value) != 0) exit(EXIT_FAILURE);
    etcd_response_free(response);
}

/* In a worker, calls on the parent's client fail at once and do not affect the parent. */
static int work(int worker, etcd_client *of_the_parent, const char *greeting)
{
    etcd_error *error = NULL;

    if (etcd_keys_get(of_the_parent, NULL, DIRECTORY "/greeting", NULL, NULL, &error) != ETCD_ERR_FORKED) return EXIT_FAILURE;
    if (worker == 0) printf("in a worker: %s\n", etcd_error_message(error));
    etcd_error_free(error);
    error = NULL;
    /* Leave the parent's client alone: freeing it in a worker releases nothing. */

    etcd_client *client = NULL;
    must(etcd_client_from_env(&client, &error), "client", &error);
    must(etcd_keys_set(client, NULL, key_of(worker), greeting, ETCD_STRLEN, NULL, NULL, &error), "set", &error);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_response *configuration = NULL;
    etcd_error *error = NULL;
    int failed = 0;

    must(etcd_client_from_env(&client, &error), "client", &error);
    must(etcd_keys_set(client, NULL, DIRECTORY "/greeting", "hello", ETCD_STRLEN, NULL, NULL, &error), "set", &error);
    must(etcd_keys_get(client, NULL, DIRECTORY "/greeting", NULL, &configuration, &error), "get", &error);
    /* A response is plain memory, so the workers can read it too. */
    const char *greeting = etcd_node_value(etcd_response_node(configuration), NULL);

    for (int worker = 0; worker < WORKERS; worker++) {
        fflush(stdout); /* otherwise each worker prints the buffered output again */
        pid_t process = fork();
        if (process < 0) return EXIT_FAILURE;
        if (process == 0) exit(work(worker, client, greeting));
    }
    for (int worker = 0; worker < WORKERS; worker++) {
        int status = 0;
        if (wait(&status) < 0 || status != 0) failed = 1;
    }
    /* The parent's client still works. */
    for (int worker = 0; worker < WORKERS && !failed; worker++) expect_value(client, key_of(worker), greeting);

    etcd_response_free(configuration);
    etcd_client_free(client);
    return failed ? EXIT_FAILURE : EXIT_SUCCESS;
}
