#include "commands.h"
#include "failure.h"
#include "output.h"

#include <string.h>

static void print_urls(const char *what, const etcd_strings *urls)
{
    printf("  %s ", what);
    for (size_t i = 0; i < etcd_strings_len(urls); i++) printf("%s%s", i ? "," : "", etcd_strings_get(urls, i));
}

static void print_member(const struct options *options, const etcd_member *member, const char *leader)
{
    bool is_leader = leader && strcmp(leader, etcd_member_id(member)) == 0;
    const char *name = etcd_member_name(member);

    if (options->json) {
        printf("{\"id\":\"%s\",\"name\":", etcd_member_id(member));
        json_text(stdout, name);
        fputs(",\"peerURLs\":", stdout);
        json_strings(stdout, etcd_member_peer_urls(member));
        fputs(",\"clientURLs\":", stdout);
        json_strings(stdout, etcd_member_client_urls(member));
        printf(",\"leader\":%s}\n", leader ? is_leader ? "true" : "false" : "null");
        return;
    }
    printf("%s  ", etcd_member_id(member));
    escaped_text(stdout, *name ? name : "(never started)");
    print_urls("client", etcd_member_client_urls(member));
    print_urls("peer", etcd_member_peer_urls(member));
    puts(is_leader ? "  leader" : "");
}

int command_members(const struct options *options, etcd_client *client)
{
    etcd_members *members = NULL, *leader = NULL;
    etcd_error *error = NULL;

    etcd_status status = etcd_members_list(client, NULL, &members, &error);
    if (status != ETCD_OK) return report_failure(options, NULL, status, error);
    /* The list is useful even when there is no leader. */
    status = etcd_members_leader(client, NULL, &leader, &error);
    if (status != ETCD_OK) print_failure(options, NULL, status, error);
    etcd_error_free(error);
    for (size_t i = 0; i < etcd_members_len(members); i++)
        print_member(options, etcd_members_get(members, i), etcd_member_id(etcd_members_get(leader, 0)));
    etcd_members_free(leader);
    etcd_members_free(members);
    return EXIT_OK;
}
