#include "failure.h"

#include "advice.h"
#include "output.h"
#include "progress.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int exit_code_of_refusal(int32_t code)
{
    switch (code) {
    case ETCD_API_KEY_NOT_FOUND: return EXIT_NO_SUCH_KEY;
    case ETCD_API_COMPARE_FAILED:
    case ETCD_API_NODE_EXIST: return EXIT_COMPARE_FAILED;
    /* The destination of migrate answers with the codes of the v3 API. */
    case ETCD_API_USER_EMPTY:
    case ETCD_API_AUTH_FAILED:
    case ETCD_API_PERMISSION_DENIED:
    case ETCD_API_INVALID_AUTH_TOKEN:
    case ETCD_API_AUTH_OLD_REVISION:
    case ETCD_API_UNAUTHORIZED: return EXIT_NOT_ALLOWED;
    default: return EXIT_REFUSED;
    }
}

int exit_code_of(etcd_status status, const etcd_error *error)
{
    if (status == ETCD_OK) return EXIT_OK;
    if (etcd_error_outcome(error) != ETCD_NOT_APPLIED) return EXIT_MAYBE_APPLIED;
    if (status == ETCD_ERR_INVALID_ARGUMENT) return EXIT_USAGE;
    if (status == ETCD_ERR_CANCELED || status == ETCD_ERR_DEADLINE_EXCEEDED) return EXIT_TIMED_OUT;
    if (status >= 200 && status < 400) return EXIT_UNREACHABLE;
    if (status == ETCD_ERR_API) return exit_code_of_refusal(etcd_error_api_code(error));
    if (status == ETCD_ERR_AUTH) return EXIT_NOT_ALLOWED;
    if (status == ETCD_ERR_MEMBERS) return EXIT_REFUSED;
    return EXIT_OTHER;
}

static enum side side_of(const struct options *options, const char *key)
{
    bool is_destination = strcmp(options->command, "migrate") == 0 && key && strcmp(key, AT_DESTINATION) == 0;
    return is_destination ? DESTINATION_SIDE : SOURCE_SIDE;
}

static void print_json(const struct options *options, const char *key, etcd_status status, const etcd_error *error)
{
    fputs("{\"error\":", stderr);
    json_text(stderr, etcd_status_name(status));
    fputs(",\"command\":", stderr);
    json_text(stderr, options->command);
    if (key) {
        fputs(",\"key\":", stderr);
        json_text(stderr, key);
    }
    fputs(",\"message\":", stderr);
    json_text(stderr, error ? message_of(error) : etcd_status_text(status));
    fprintf(stderr, ",\"apiCode\":%ld,\"maybeApplied\":%s,\"exitCode\":%d,\"endpoints\":[", (long)etcd_error_api_code(error),
            etcd_error_outcome(error) == ETCD_NOT_APPLIED ? "false" : "true", exit_code_of(status, error));
    for (size_t i = 0; i < etcd_error_list_len(error); i++) {
        const etcd_error *attempt = etcd_error_list_get(error, i);
        const char *endpoint = etcd_error_endpoint(attempt);
        fputs(i ? ",{\"endpoint\":" : "{\"endpoint\":", stderr);
        json_text(stderr, endpoint ? endpoint : "");
        fputs(",\"error\":", stderr);
        json_text(stderr, etcd_status_name(etcd_error_status(attempt)));
        fputs(",\"message\":", stderr);
        json_text(stderr, message_of(attempt));
        fputs("}", stderr);
    }
    fputs("]}\n", stderr);
}

void print_two_apis_hint(const struct options *options)
{
    if (options->json || !isatty(STDOUT_FILENO) || !isatty(STDERR_FILENO)) return;
    fputs("etcdc: note: this command sees only the tree of the keys API. To list the keys\n"
          "  of etcdctl and the v3 API, run: etcdc ctl get --prefix --keys-only ''\n", stderr);
}

void print_failure(const struct options *options, const char *key, etcd_status status, const etcd_error *error)
{
    progress_clear();
    if (options->json) {
        print_json(options, key, status, error);
        return;
    }
    fprintf(stderr, "%setcdc: %s%s", colour(stderr, RED), options->command, key ? " " : "");
    if (key) escaped_text(stderr, key);
    fprintf(stderr, ":%s ", colour(stderr, PLAIN));
    escaped_text(stderr, error ? message_of(error) : etcd_status_text(status));
    fputc('\n', stderr);
    if (etcd_error_api_code(error) == ETCD_API_NOT_FILE)
        fputs("  It is a directory: etcdc ls lists it, etcdc rm --dir or --recursive deletes it.\n", stderr);
    if (etcd_error_api_code(error) == ETCD_API_KEY_NOT_FOUND && key && *key != '/') print_two_apis_hint(options);
    print_hints(side_of(options, key), error, "  ");
    /* With a single endpoint, the message above already contains its error. */
    for (size_t i = 0; options->verbosity > 0 && options->has_several_endpoints && i < etcd_error_list_len(error); i++) {
        fprintf(stderr, "  endpoint #%zu: ", i);
        escaped_text(stderr, message_of(etcd_error_list_get(error, i)));
        fputc('\n', stderr);
    }
}

int report_failure(const struct options *options, const char *key, etcd_status status, etcd_error *error)
{
    int code = exit_code_of(status, error);
    print_failure(options, key, status, error);
    etcd_error_free(error);
    return code;
}

void must(etcd_status status, const char *what)
{
    if (status == ETCD_OK) return;
    progress_end();
    fprintf(stderr, "etcdc: %s: %s\n", what, etcd_status_text(status));
    exit(status == ETCD_ERR_INVALID_ARGUMENT ? EXIT_USAGE : EXIT_OTHER);
}

void *must_have(void *allocation)
{
    if (allocation) return allocation;
    progress_end();
    fputs("etcdc: there is not enough memory\n", stderr);
    exit(EXIT_OTHER);
}
