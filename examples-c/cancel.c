/* Two calls that get no response: a deadline ends the first, and another thread cancels the second. A healthy etcd
 * responds at once, so the server is this program's own socket, which listens and never responds. */
#define _POSIX_C_SOURCE 200809L

#include <etcd_client.h>

#include <arpa/inet.h>
#include <netinet/in.h>
#include <pthread.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <time.h>

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static etcd_client *client_of_silent_server(void)
{
    struct sockaddr_in address;
    socklen_t length = sizeof address;
    int listener = socket(AF_INET, SOCK_STREAM, 0);
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    etcd_error *error = NULL;
    char url[64];

    memset(&address, 0, sizeof address);
    address.sin_family = AF_INET;
    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    if (listener < 0 || bind(listener, (struct sockaddr *)&address, sizeof address) != 0 || listen(listener, 8) != 0 ||
        getsockname(listener, (struct sockaddr *)&address, &length) != 0) exit(EXIT_FAILURE);
    snprintf(url, sizeof url, "http://127.0.0.1:%d", ntohs(address.sin_port));

    must(etcd_config_add_endpoint(config, url), "config", NULL);
    must(etcd_client_new(config, &client, &error), "client", &error);
    etcd_config_free(config);
    return client;
}

static void *cancel_after_300_ms(void *context)
{
    struct timespec pause = {0, 300 * 1000 * 1000};
    nanosleep(&pause, NULL);
    etcd_context_cancel(context);
    return NULL;
}

int main(void)
{
    etcd_client *client = client_of_silent_server();
    etcd_context *all = etcd_context_new(NULL);
    /* A child context has its own deadline, and also ends when its parent ends. */
    etcd_context *soon = etcd_context_with_timeout_ms(all, 200);
    etcd_error *error = NULL;
    pthread_t thread;

    etcd_status status = etcd_keys_get(client, soon, "/foo", NULL, NULL, &error);
    printf("with a deadline: %s: %s\n", etcd_status_name(status), etcd_error_message(error));
    etcd_error_free(error);

    if (pthread_create(&thread, NULL, cancel_after_300_ms, all) != 0) return EXIT_FAILURE;
    status = etcd_keys_get(client, all, "/foo", NULL, NULL, &error);
    printf("cancelled:       %s: %s\n", etcd_status_name(status), etcd_error_message(error));
    etcd_error_free(error);
    pthread_join(thread, NULL);

    etcd_context_free(soon);
    etcd_context_free(all);
    etcd_client_free(client);
    return status == ETCD_ERR_CANCELED ? EXIT_SUCCESS : EXIT_FAILURE;
}
