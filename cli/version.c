#include "commands.h"
#include "failure.h"
#include "output.h"

int command_version(const struct options *options, etcd_client *client)
{
    etcd_server_version *version = NULL;
    etcd_error *error = NULL;

    if (!options->json) printf("library  %s\n", etcd_build_info());
    etcd_status status = etcd_client_version(client, NULL, &version, &error);
    if (status != ETCD_OK) return report_failure(options, NULL, status, error);
    if (options->json) {
        fputs("{\"library\":", stdout);
        json_text(stdout, etcd_version());
        fputs(",\"server\":", stdout);
        json_text(stdout, etcd_server_version_server(version));
        fputs(",\"cluster\":", stdout);
        json_text(stdout, etcd_server_version_cluster(version));
        puts("}");
    } else {
        printf("server   %s\ncluster  %s\n", etcd_server_version_server(version), etcd_server_version_cluster(version));
    }
    etcd_server_version_free(version);
    return EXIT_OK;
}
