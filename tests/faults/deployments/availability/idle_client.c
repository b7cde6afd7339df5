/* idle_client NAME VALUE...: a client with these settings. It answers each word of its input with a line, and is idle in between. */
#define _POSIX_C_SOURCE 200809L
#include <etcd_client.h>

#include <dirent.h>
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>
#include <sys/socket.h>

#define MAX_DESCRIPTORS 1024

static etcd_client *client;
static etcd_error *error;

static void print_status(etcd_status status)
{
    puts(status == ETCD_OK ? "ok" : etcd_error_message(error));
    etcd_error_free(error);
    error = NULL;
}

static etcd_status get_async(void)
{
    etcd_future *future = etcd_kv_get_async(client, NULL, "key", ETCD_STRLEN, NULL);
    etcd_future_wait(future, 60000);
    etcd_status status = etcd_future_take_kv_response(future, NULL, &error);
    etcd_future_free(future);
    return status;
}

static etcd_status set_with_ttl(int64_t ttl_ms, int prev_exist)
{
    etcd_set_options *options = etcd_set_options_new();
    etcd_set_options_set_ttl_ms(options, ttl_ms);
    etcd_set_options_set_prev_exist(options, prev_exist);
    etcd_status status = etcd_keys_set(client, NULL, "/key", "value", ETCD_STRLEN, options, NULL, &error);
    etcd_set_options_free(options);
    return status;
}

static etcd_status set_endpoint(const char *url)
{
    etcd_strings *endpoints = etcd_strings_new();
    etcd_strings_add(endpoints, url);
    etcd_status status = etcd_client_set_endpoints(client, endpoints, &error);
    etcd_strings_free(endpoints);
    return status;
}

/* Prints the local port of each connection. */
static void print_ports(void)
{
    for (int descriptor = 0; descriptor < MAX_DESCRIPTORS; descriptor++) {
        struct sockaddr_in address;
        socklen_t length = sizeof address;
        if (getsockname(descriptor, (struct sockaddr *)&address, &length) == 0 && address.sin_family == AF_INET) {
            printf("%d ", ntohs(address.sin_port));
        }
    }
    puts("");
}

static int count_threads(void)
{
    int count = 0;
    DIR *threads = opendir("/proc/self/task");
    if (threads == NULL) return 0;
    for (const struct dirent *entry; (entry = readdir(threads)) != NULL;) count += entry->d_name[0] != '.';
    closedir(threads);
    return count;
}

/* How often a thread of this process has gone to sleep. */
static long count_sleeps(void)
{
    struct rusage usage;
    return getrusage(RUSAGE_SELF, &usage) == 0 ? usage.ru_nvcsw : -1;
}

static void run(const char *word)
{
    if (strcmp(word, "get") == 0) print_status(etcd_kv_get(client, NULL, "key", ETCD_STRLEN, NULL, NULL, &error));
    else if (strcmp(word, "get-async") == 0) print_status(get_async());
    else if (strcmp(word, "set") == 0) print_status(set_with_ttl(3600000, ETCD_PREV_IGNORE));
    else if (strcmp(word, "create") == 0) print_status(set_with_ttl(600000, ETCD_PREV_NO_EXIST));
    else if (strcmp(word, "ports") == 0) print_ports();
    else if (strcmp(word, "threads") == 0) printf("%d\n", count_threads());
    else if (strcmp(word, "sleeps") == 0) printf("%ld\n", count_sleeps());
    else print_status(set_endpoint(word));
}

int main(int argc, char **argv)
{
    etcd_status status = ETCD_OK;
    etcd_config *config = etcd_config_new();
    for (int i = 1; status == ETCD_OK && i + 1 < argc; i += 2) {
        status = etcd_config_set(config, argv[i], argv[i + 1], ETCD_STRLEN, &error);
    }
    if (status == ETCD_OK) status = etcd_client_new(config, &client, &error);
    etcd_config_free(config);
    if (status != ETCD_OK) {
        print_status(status);
        return EXIT_FAILURE;
    }

    for (char word[256]; scanf("%255s", word) == 1;) {
        run(word);
        fflush(stdout);
    }
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
