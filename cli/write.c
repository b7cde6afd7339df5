#include "write.h"

#include "failure.h"
#include "output.h"

#include <inttypes.h>

static void warn_of_second_copy(const struct options *options)
{
    if (options->json)
        fputs("{\"warning\":\"it was sent twice, and the first copy may still be carried out, over newer values\"}\n", stderr);
    else
        fputs("etcdc: warning: it was sent twice, since an endpoint did not answer: the first copy may still be carried out,\n"
              "  over newer values. With --create, --update or --prev-index that cannot happen.\n", stderr);
}

/* Like cp and mv, a successful write prints nothing. With -v it prints the index. */
int end_write(const struct options *options, etcd_status status, etcd_response *response, etcd_error *error)
{
    const char *key = options->arguments[0];

    if (status != ETCD_OK) return report_failure(options, key, status, error);
    if (options->json) {
        size_t length = 0;
        const char *json = etcd_response_json(response, &length);
        if (json) fwrite(json, 1, length, stdout);
        putchar('\n');
    } else if (options->verbosity > 0) {
        fprintf(stderr, "etcdc: %s %s: done at index %" PRIu64 "\n", options->command, key,
                etcd_node_modified_index(etcd_response_node(response)));
    }
    if (etcd_response_was_resent(response)) warn_of_second_copy(options);
    etcd_response_free(response);
    return EXIT_OK;
}
