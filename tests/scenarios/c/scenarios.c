/* The scenarios of README.md in C. Run by scripts/check-scenarios, which compares the output with expected.txt. */
#define _POSIX_C_SOURCE 200809L

#include "print.h"
#include "server.h"

#include <inttypes.h>
#include <pthread.h>

static etcd_client *client;
static etcd_response *response;
static etcd_error *error;
/* The events of the scenarios about watches are of one watcher. */
static etcd_watcher *watcher;
static uint64_t last_event_index;

/* PREFIX and the rest of a key; the four latest stay, so that a call may have more than one. */
static const char *key(const char *rest)
{
    static char keys[4][256];
    static unsigned next;
    char *made = keys[next++ % 4];
    snprintf(made, sizeof keys[0], "%s%s", prefix, rest);
    return made;
}

static void forget(void)
{
    etcd_response_free(response);
    etcd_error_free(error);
    response = NULL;
    error = NULL;
}

/* A call whose failure means that the scenario cannot go on. */
static void must(etcd_status status, const char *what)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

/* The response or the error of a call. They stay until the next call. */
static void print_result(etcd_status status)
{
    if (status == ETCD_OK) print_response(response);
    else print_error(status, error);
}

static etcd_status get(const char *path)
{
    forget();
    return etcd_keys_get(client, NULL, key(path), NULL, &response, &error);
}

static etcd_status set(const char *path, const char *value, const etcd_set_options *options)
{
    forget();
    return etcd_keys_set(client, NULL, key(path), value, value ? ETCD_STRLEN : 0, options, &response, &error);
}

static etcd_status create(const char *path, const char *value)
{
    forget();
    return etcd_keys_create(client, NULL, key(path), value, ETCD_STRLEN, &response, &error);
}

static etcd_status update(const char *path, const char *value)
{
    forget();
    return etcd_keys_update(client, NULL, key(path), value, ETCD_STRLEN, &response, &error);
}

static etcd_status delete(const char *path, const etcd_delete_options *options)
{
    forget();
    return etcd_keys_delete(client, NULL, key(path), options, &response, &error);
}

static etcd_status set_if_value(const char *path, const char *value, const char *prev_value)
{
    etcd_set_options *options = etcd_set_options_new();
    must(etcd_set_options_set_prev_value(options, prev_value, ETCD_STRLEN), "prev_value");
    etcd_status status = set(path, value, options);
    etcd_set_options_free(options);
    return status;
}

static etcd_status set_if_index(const char *path, const char *value, uint64_t prev_index)
{
    etcd_set_options *options = etcd_set_options_new();
    must(etcd_set_options_set_prev_index(options, prev_index), "prev_index");
    etcd_status status = set(path, value, options);
    etcd_set_options_free(options);
    return status;
}

static etcd_client *client_of(const char *url)
{
    etcd_config *config = etcd_config_new();
    etcd_client *made = NULL;
    forget();
    must(etcd_config_add_endpoint(config, url), url);
    must(etcd_client_new(config, &made, &error), url);
    etcd_config_free(config);
    return made;
}

static bool has_three_numbers(const char *text)
{
    int first, second, third, length = 0;
    return sscanf(text, "%d.%d.%d%n", &first, &second, &third, &length) == 3 && length > 0;
}

static void scenario_version(void)
{
    int major = 0, minor = 0, patch = 0;
    print_scenario("version");
    print_statement("the version has three numbers", has_three_numbers(etcd_version()));
    sscanf(etcd_version(), "%d.%d.%d", &major, &minor, &patch);
    print_statement("the number is that of the text", etcd_version_number() == (uint32_t)(major << 16 | minor << 8 | patch));
    printf("%s\n%s\n", etcd_status_name(200), etcd_status_name(12345));
}

static void scenario_set_and_get(void)
{
    print_scenario("set");
    print_result(set("/set", "one", NULL));
    print_result(set("/set", "two", NULL));
    print_statement("the index is greater than 0", etcd_response_index(response) > 0);
    print_statement("the node was modified at the index",
                    etcd_node_modified_index(etcd_response_node(response)) == etcd_response_index(response));
    print_scenario("get");
    print_result(get("/set"));
}

static void scenario_create_update_delete(void)
{
    print_scenario("create");
    print_result(create("/create", "first"));
    print_result(create("/create", "second"));
    print_hint(error);
    print_scenario("update");
    print_result(update("/create", "changed"));
    print_result(update("/nothing", "changed"));
    print_scenario("delete");
    print_result(delete("/create", NULL));
    print_result(delete("/create", NULL));
}

static void scenario_values(void)
{
    static const struct {
        const char *bytes;
        size_t length;
    } values[] = {{"a\0b", 3}, {"Zürich, 東京, 🙂", ETCD_STRLEN}, {"say \"\\o/\"", ETCD_STRLEN}, {"", 0}};
    size_t length;

    print_scenario("values");
    for (size_t i = 0; i < sizeof values / sizeof *values; i++) {
        forget();
        must(etcd_keys_set(client, NULL, key("/value"), values[i].bytes, values[i].length, NULL, NULL, &error), "set /value");
        print_result(get("/value"));
    }
    forget();
    print_result(etcd_keys_set(client, NULL, key("/value"), "\xC3\x28", 2, NULL, &response, &error));
    must(get("/value"), "get /value");
    (void)etcd_node_value(etcd_response_node(response), &length);
    print_statement("the value is still the empty one", length == 0);
}

static void scenario_missing_key(void)
{
    print_scenario("missing key");
    print_result(get("/nothing/below"));
    print_statement("it is a missing key", etcd_error_is_key_not_found(error));
    print_statement("the HTTP status is 404", etcd_error_http_status(error) == 404);
    print_statement("the index is greater than 0", etcd_error_api_index(error) > 0);
    print_statement("the endpoint is named", etcd_error_endpoint(error) != NULL);
    print_statement("the message has one line", etcd_error_message(error) != NULL && !strchr(etcd_error_message(error), '\n'));
}

static etcd_status delete_if_value(const char *path, const char *prev_value)
{
    etcd_delete_options *options = etcd_delete_options_new();
    must(etcd_delete_options_set_prev_value(options, prev_value, ETCD_STRLEN), "prev_value");
    etcd_status status = delete(path, options);
    etcd_delete_options_free(options);
    return status;
}

static void scenario_compare(void)
{
    print_scenario("compare and swap");
    must(set("/cas", "one", NULL), "set /cas");
    print_result(set_if_value("/cas", "two", "one"));
    uint64_t swapped = etcd_node_modified_index(etcd_response_node(response));
    print_result(set_if_value("/cas", "three", "one"));
    print_hint(error);
    print_result(set_if_index("/cas", "four", swapped));
    (void)set_if_index("/cas", "five", 1);
    printf("code %d\n", (int)etcd_error_api_code(error));
    print_scenario("compare and delete");
    print_result(delete_if_value("/cas", "one"));
    print_result(delete_if_value("/cas", "four"));
}

static etcd_status get_sorted(const char *path, int recursive)
{
    etcd_get_options *options = etcd_get_options_new();
    must(etcd_get_options_set_sort(options, 1), "sort");
    must(etcd_get_options_set_recursive(options, recursive), "recursive");
    forget();
    etcd_status status = etcd_keys_get(client, NULL, key(path), options, &response, &error);
    etcd_get_options_free(options);
    return status;
}

static void scenario_create_in_order(void)
{
    static const char *const values[] = {"a", "b", "c"};
    char before[256] = "";
    bool ascending = true, created = true;

    print_scenario("create in order");
    for (int i = 0; i < 3; i++) {
        forget();
        must(etcd_keys_create_in_order(client, NULL, key("/queue"), values[i], ETCD_STRLEN, NULL, &response, &error),
             "create in order");
        const char *now = etcd_node_key(etcd_response_node(response), NULL);
        ascending = ascending && strcmp(before, now) < 0;
        created = created && etcd_response_action(response) == ETCD_ACTION_CREATE;
        snprintf(before, sizeof before, "%s", now);
    }
    must(get_sorted("/queue", 1), "get /queue");
    const etcd_node *queue = etcd_response_node(response);
    printf("in order:");
    for (size_t i = 0; i < etcd_node_child_count(queue); i++) printf(" %s", etcd_node_value(etcd_node_child(queue, i), NULL));
    printf("\n");
    print_statement("each key is greater than the one before", ascending);
    print_statement("the action is create", created);
}

static void print_children(const etcd_node *directory)
{
    for (size_t i = 0; i < etcd_node_child_count(directory); i++) {
        const etcd_node *child = etcd_node_child(directory, i);
        print_node(child, false);
        putchar('\n');
        print_children(child);
    }
}

static etcd_status delete_dir(const char *path, int dir, int recursive)
{
    etcd_delete_options *options = etcd_delete_options_new();
    must(etcd_delete_options_set_dir(options, dir), "dir");
    must(etcd_delete_options_set_recursive(options, recursive), "recursive");
    etcd_status status = delete(path, options);
    etcd_delete_options_free(options);
    return status;
}

static void scenario_directories(void)
{
    etcd_set_options *directory = etcd_set_options_new();
    must(etcd_set_options_set_dir(directory, 1), "dir");

    print_scenario("directories");
    print_result(set("/dir", NULL, directory));
    must(set("/dir/b", "2", NULL), "set /dir/b");
    must(set("/dir/a/x", "1", NULL), "set /dir/a/x");
    must(get_sorted("/dir", 0), "get /dir");
    printf("flat:\n");
    print_children(etcd_response_node(response));
    must(get_sorted("/dir", 1), "get /dir recursively");
    printf("recursive:\n");
    print_children(etcd_response_node(response));
    print_result(get("/dir/b/x"));
    print_result(set("/dir", "value", NULL));
    print_result(delete("/dir", NULL));
    print_result(delete_dir("/dir", 1, 0));
    print_result(delete_dir("/dir", 0, 1));
    print_result(get("/dir"));
    etcd_set_options_free(directory);
}

/* Whether the TTL of /ttl is in a range, and there is an expiration unless the range is 0. */
static bool ttl_is_within(int64_t least, int64_t most)
{
    must(get("/ttl"), "get /ttl");
    const etcd_node *node = etcd_response_node(response);
    int64_t ttl = etcd_node_ttl(node);
    return ttl >= least && ttl <= most && etcd_node_expiration(node, NULL, NULL) == (most > 0);
}

static void scenario_ttl(void)
{
    etcd_set_options *short_life = etcd_set_options_new(), *refresh = etcd_set_options_new();
    must(etcd_set_options_set_ttl_ms(short_life, 60000), "ttl");
    must(etcd_set_options_set_ttl_ms(refresh, 600000), "ttl");
    must(etcd_set_options_set_refresh(refresh, 1), "refresh");
    must(etcd_set_options_set_prev_exist(refresh, ETCD_PREV_EXIST), "prev_exist");

    print_scenario("ttl");
    must(set("/ttl", "short", short_life), "set /ttl");
    print_statement("a TTL of 60 s", ttl_is_within(1, 60));
    must(set("/ttl", NULL, refresh), "refresh /ttl");
    print_statement("refreshed to 600 s", ttl_is_within(61, 600));
    print_statement("the value stayed", strcmp(etcd_node_value(etcd_response_node(response), NULL), "short") == 0);
    must(set("/ttl", "long", NULL), "set /ttl");
    print_statement("no TTL any more", ttl_is_within(0, 0));
    etcd_set_options_free(refresh);
    etcd_set_options_free(short_life);
}

static etcd_watcher *watch(const char *path, uint64_t after_index, int recursive)
{
    etcd_watcher_options *options = etcd_watcher_options_new();
    etcd_watcher *made = NULL;
    forget();
    must(etcd_watcher_options_set_after_index(options, after_index), "after_index");
    must(etcd_watcher_options_set_recursive(options, recursive), "recursive");
    must(etcd_watcher_new(client, key(path), options, &made, &error), "watcher");
    etcd_watcher_options_free(options);
    return made;
}

static void scenario_watch(void)
{
    bool ascending = true;
    print_scenario("watch");
    must(set("/watch/begin", "", NULL), "set /watch/begin");
    watcher = watch("/watch", etcd_response_index(response), 1);
    must(set("/watch/a", "1", NULL), "set");
    must(update("/watch/a", "2"), "update");
    must(set_if_value("/watch/a", "3", "2"), "compare and swap");
    must(create("/watch/b", ""), "create");
    must(delete("/watch/a", NULL), "delete /watch/a");
    must(delete("/watch/b", NULL), "delete /watch/b");
    for (int i = 0; i < 6; i++) {
        forget();
        must(etcd_watcher_next(watcher, NULL, &response, &error), "next event");
        print_response(response);
        uint64_t index = etcd_node_modified_index(etcd_response_node(response));
        ascending = ascending && index > last_event_index;
        last_event_index = index;
    }
    print_statement("each index is greater than the one before", ascending);
    etcd_watcher_free(watcher);
}

static void scenario_watch_with_a_deadline(void)
{
    etcd_context *soon = etcd_context_with_timeout_ms(NULL, 50);
    print_scenario("watch with a deadline");
    watcher = watch("/later", last_event_index, 0);
    forget();
    print_result(etcd_watcher_next(watcher, soon, &response, &error));
    must(set("/later", "now", NULL), "set /later");
    forget();
    print_result(etcd_watcher_next(watcher, NULL, &response, &error));
    etcd_context_free(soon);
}

static void *wait_for_event(void *unused)
{
    (void)unused;
    forget();
    print_result(etcd_watcher_next(watcher, NULL, &response, &error));
    return NULL;
}

static void scenario_watch_stopped(void)
{
    pthread_t reader;
    print_scenario("watch stopped");
    if (pthread_create(&reader, NULL, wait_for_event, NULL) != 0) exit(EXIT_FAILURE);
    must(etcd_watcher_stop(watcher, 30000), "stop");
    pthread_join(reader, NULL);
    (void)wait_for_event(NULL);
    etcd_watcher_free(watcher);
}

static void scenario_deadline(void)
{
    silent_server server = silent_server_start();
    etcd_client *waiting = client_of(server.url);
    etcd_context *first = etcd_context_with_timeout_ms(NULL, 100), *second;

    print_scenario("deadline");
    forget();
    print_result(etcd_keys_get(waiting, first, "/a", NULL, &response, &error));
    second = etcd_context_with_timeout_ms(NULL, 100);
    forget();
    print_result(etcd_keys_set(waiting, second, "/a", "1", ETCD_STRLEN, NULL, &response, &error));
    print_statement("it is a deadline error", etcd_error_is_deadline(error));
    print_statement("it is no cancellation", !etcd_error_is_canceled(error));
    print_statement("one endpoint is listed", etcd_error_list_len(error) == 1);
    etcd_context_free(second);
    etcd_context_free(first);
    etcd_client_free(waiting);
    silent_server_stop(&server);
}

typedef struct {
    const silent_server *server;
    etcd_context *context;
} cancellation;

static void *cancel_when_connected(void *argument)
{
    cancellation *asked = argument;
    silent_server_wait_for_connection(asked->server);
    etcd_context_cancel(asked->context);
    return NULL;
}

static void scenario_cancel(void)
{
    silent_server server = silent_server_start();
    etcd_client *waiting = client_of(server.url);
    cancellation asked = {&server, etcd_context_new(NULL)};
    pthread_t canceller;

    print_scenario("cancel");
    forget();
    if (pthread_create(&canceller, NULL, cancel_when_connected, &asked) != 0) exit(EXIT_FAILURE);
    print_result(etcd_keys_get(waiting, asked.context, "/a", NULL, &response, &error));
    pthread_join(canceller, NULL);
    print_statement("it is a cancellation", etcd_error_is_canceled(error));
    forget();
    print_result(etcd_keys_set(waiting, asked.context, "/a", "1", ETCD_STRLEN, NULL, &response, &error));
    etcd_context_free(asked.context);
    etcd_client_free(waiting);
    silent_server_stop(&server);
}

static void scenario_no_endpoint_reachable(void)
{
    etcd_client *nowhere = client_of("http://127.0.0.1:1,http://127.0.0.1:2");
    bool named = true;
    print_scenario("no endpoint reachable");
    forget();
    print_result(etcd_keys_set(nowhere, NULL, "/a", "1", ETCD_STRLEN, NULL, &response, &error));
    printf("endpoints: %zu\n", etcd_error_list_len(error));
    for (size_t i = 0; i < etcd_error_list_len(error); i++) {
        const etcd_error *entry = etcd_error_list_get(error, i);
        print_error(etcd_error_status(entry), entry);
        named = named && etcd_error_endpoint(entry) != NULL;
    }
    print_statement("each endpoint is named", named);
    etcd_client_free(nowhere);
}

static void scenario_members(void)
{
    etcd_members *members = NULL, *leader = NULL;
    bool complete = true, has_leader = false;
    print_scenario("members");
    forget();
    must(etcd_members_list(client, NULL, &members, &error), "members");
    must(etcd_members_leader(client, NULL, &leader, &error), "leader");
    const char *leader_id = etcd_member_id(etcd_members_get(leader, 0));
    for (size_t i = 0; i < etcd_members_len(members); i++) {
        const etcd_member *member = etcd_members_get(members, i);
        complete = complete && *etcd_member_id(member) != '\0' && etcd_strings_len(etcd_member_peer_urls(member)) > 0;
        has_leader = has_leader || strcmp(etcd_member_id(member), leader_id) == 0;
    }
    print_statement("there is a member", etcd_members_len(members) > 0);
    print_statement("each has an id and a peer URL", complete);
    print_statement("the leader is one of them", has_leader);
    etcd_members_free(leader);
    etcd_members_free(members);
}

static void scenario_server(void)
{
    etcd_server_version *version = NULL;
    etcd_strings *endpoints = NULL;
    bool healthy = false;
    print_scenario("server");
    forget();
    must(etcd_client_version(client, NULL, &version, &error), "version");
    print_statement("the server's version has three numbers", has_three_numbers(etcd_server_version_server(version)));
    must(etcd_client_endpoints(client, &endpoints, &error), "endpoints");
    must(etcd_client_health(client, NULL, etcd_strings_get(endpoints, 0), &healthy, &error), "health");
    print_statement("the server is healthy", healthy);
    etcd_strings_free(endpoints);
    etcd_server_version_free(version);
}

static void scenario_invalid_argument(void)
{
    etcd_config *config = etcd_config_new();
    etcd_set_options *options = etcd_set_options_new();
    print_scenario("invalid argument");
    forget();
    print_result(etcd_keys_get(client, NULL, "/../members", NULL, &response, &error));
    printf("about: %.*s\n", (int)strcspn(etcd_error_message(error), ":"), etcd_error_message(error));
    print_error(etcd_config_add_endpoint(config, "ftp://localhost:2379"), NULL);
    print_error(etcd_set_options_set_ttl_ms(options, -1000), NULL);
    etcd_set_options_free(options);
    etcd_config_free(config);
}

static void print_future(etcd_future *future)
{
    forget();
    must(etcd_future_wait(future, -1), "wait");
    print_result(etcd_future_take_response(future, &response, &error));
    etcd_future_free(future);
}

static void scenario_future(void)
{
    silent_server server = silent_server_start();
    etcd_client *waiting = client_of(server.url);
    print_scenario("future");
    etcd_future *first = etcd_keys_set_async(client, NULL, key("/future/1"), "one", ETCD_STRLEN, NULL);
    etcd_future *second = etcd_keys_set_async(client, NULL, key("/future/2"), "two", ETCD_STRLEN, NULL);
    print_future(first);
    print_future(second);
    etcd_future *never = etcd_keys_get_async(waiting, NULL, "/a", NULL);
    silent_server_wait_for_connection(&server);
    etcd_future_cancel(never);
    print_future(never);
    etcd_client_free(waiting);
    silent_server_stop(&server);
}

static void scenario_closed(void)
{
    print_scenario("closed");
    forget();
    must(etcd_client_close(client, 30000, &error), "close");
    print_result(get("/set"));
}

int main(int argc, char **argv)
{
    const char *endpoints = getenv("ETCD_ENDPOINTS");
    if (argc != 2 || endpoints == NULL) {
        fprintf(stderr, "usage: ETCD_ENDPOINTS=URL[,URL...] %s PREFIX\n", argv[0]);
        return EXIT_FAILURE;
    }
    prefix = argv[1];
    client = client_of(endpoints);

    scenario_version();
    scenario_set_and_get();
    scenario_create_update_delete();
    scenario_values();
    scenario_missing_key();
    scenario_compare();
    scenario_create_in_order();
    scenario_directories();
    scenario_ttl();
    scenario_watch();
    scenario_watch_with_a_deadline();
    scenario_watch_stopped();
    scenario_deadline();
    scenario_cancel();
    scenario_no_endpoint_reachable();
    scenario_members();
    scenario_server();
    scenario_invalid_argument();
    scenario_future();
    must(delete_dir("", 0, 1), "delete PREFIX");
    scenario_closed();

    forget();
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
