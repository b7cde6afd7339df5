#include "write.h"

#include "failure.h"
#include "output.h"

#include <inttypes.h>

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
    etcd_response_free(response);
    return EXIT_OK;
}
