/* health: checks each member directly, because the cluster responds as long as any member does. */
#include "commands.h"
#include "failure.h"
#include "output.h"
#include "probe.h"
#include "quorum.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>

static const char *first_url(const struct probe *probe)
{
    const char *url = etcd_strings_get(probe->urls, 0);
    return url ? url : "";
}

/* Prefers the first attempt's error: most members have one URL, and the overall message refers to the cluster. */
static const char *reason(const struct probe *probe)
{
    const etcd_error *attempt = etcd_error_list_get(probe->error, 0);
    if (etcd_strings_len(probe->urls) == 0) return "it was added, and has never started";
    if (probe->leads_elsewhere) return "another cluster listens at the address that it advertises";
    if (attempt) return message_of(attempt);
    if (probe->error) return message_of(probe->error);
    return probe->is_reachable ? "its /health says that it is not: it has no leader, an alarm is on, or it is a learner"
                               : "the addresses that it advertises cannot be used";
}

static void print_json(const struct probe *probe)
{
    fputs("{\"id\":", stdout);
    json_text(stdout, probe->id);
    fputs(",\"name\":", stdout);
    json_text(stdout, probe->name);
    fputs(",\"clientURLs\":", stdout);
    json_strings(stdout, probe->urls);
    printf(",\"reachable\":%s,\"healthy\":%s", probe->is_reachable ? "true" : "false", probe->is_healthy ? "true" : "false");
    if (probe->is_reachable) {
        printf(",\"latencyMs\":%.3f,\"version\":", probe->latency_ms);
        json_text(stdout, etcd_server_version_server(probe->version));
    }
    if (probe->leader) {
        fputs(",\"leader\":", stdout);
        json_text(stdout, etcd_member_name(etcd_members_get(probe->leader, 0)));
    }
    if (!probe->is_healthy) {
        fputs(",\"reason\":", stdout);
        json_text(stdout, reason(probe));
    }
    puts("}");
}

static void print_line(const struct probe *probe)
{
    const char *state = probe->is_healthy ? "healthy" : probe->is_reachable ? "UNHEALTHY" : "UNREACHABLE";
    const etcd_member *leader = etcd_members_get(probe->leader, 0);
    const char *leader_name = leader ? etcd_member_name(leader) : "-";

    escaped_text(stdout, *probe->name ? probe->name : "-");
    printf("  %s%s%s  %s  ", colour(stdout, probe->is_healthy ? GREEN : RED), state, colour(stdout, PLAIN), first_url(probe));
    if (probe->is_reachable)
        printf("%.1f ms  version %s  leader %s\n", probe->latency_ms, etcd_server_version_server(probe->version), leader_name);
    if (!probe->is_healthy) {
        if (probe->is_reachable) fputs("  ", stdout);
        escaped_text(stdout, reason(probe));
        putchar('\n');
    }
}

/* `quorum` is NULL if the member list is unavailable. */
static int conclude(const struct options *options, const struct probe *probes, size_t count, const struct quorum *quorum)
{
    size_t reachable = 0, healthy = 0;

    for (size_t i = 0; i < count; i++) {
        reachable += probes[i].is_reachable;
        healthy += probes[i].is_healthy;
    }
    if (!options->json) {
        printf("%zu of %zu %s are healthy", healthy, count, quorum ? "members" : "endpoints");
        /* The count includes learners and members unreachable from here, so it cannot prove that the majority is lost. */
        if (quorum) printf(": %s", healthy * 2 > count ? "a majority, reads and writes go on" : quorum->state);
        putchar('\n');
    }
    if (reachable == 0 && !(quorum && quorum->decides)) return EXIT_UNREACHABLE;
    return healthy == count ? EXIT_OK : EXIT_UNHEALTHY;
}

static int probe_all(const struct options *options, struct probe *probes, size_t count, struct quorum *quorum)
{
    pthread_t thread;
    bool has_thread = quorum && pthread_create(&thread, NULL, ask_quorum, quorum) == 0;

    run_probes(probes, count);
    if (has_thread) pthread_join(thread, NULL);
    else if (quorum) ask_quorum(quorum);
    for (size_t i = 0; i < count; i++) {
        if (options->json) print_json(&probes[i]);
        else print_line(&probes[i]);
    }
    int code = conclude(options, probes, count, quorum);
    for (size_t i = 0; i < count; i++) clear_probe(&probes[i]);
    return code;
}

static int probe_members(const struct options *options, const etcd_context *limit, const etcd_members *members, struct quorum *quorum)
{
    size_t count = etcd_members_len(members);
    struct probe *probes = calloc(count + 1, sizeof *probes);

    if (!probes) return EXIT_OTHER;
    for (size_t i = 0; i < count; i++) {
        const etcd_member *member = etcd_members_get(members, i);
        probes[i] = (struct probe){.limit = limit, .id = etcd_member_id(member), .name = etcd_member_name(member),
                                   .urls = etcd_member_client_urls(member), .members = members};
    }
    int code = probe_all(options, probes, count, quorum);
    free(probes);
    return code;
}

/* Checks the configured endpoints when the member list is unavailable. */
static int probe_endpoints(const struct options *options, const etcd_context *limit, etcd_client *client)
{
    etcd_strings *endpoints = NULL;
    must(etcd_client_endpoints(client, &endpoints, NULL), "endpoints");

    size_t count = etcd_strings_len(endpoints);
    struct probe *probes = calloc(count + 1, sizeof *probes);
    etcd_strings **each = calloc(count + 1, sizeof(etcd_strings *));
    int code = EXIT_OTHER;

    for (size_t i = 0; probes && each && i < count; i++) {
        each[i] = etcd_strings_new();
        must(etcd_strings_add(each[i], etcd_strings_get(endpoints, i)), "endpoints");
        probes[i] = (struct probe){.limit = limit, .id = "", .name = "", .urls = each[i]};
    }
    if (probes && each) code = probe_all(options, probes, count, NULL);
    for (size_t i = 0; each && i < count; i++) etcd_strings_free(each[i]);
    free(each);
    free(probes);
    etcd_strings_free(endpoints);
    return code;
}

static int ask_all(const struct options *options, const etcd_context *limit, const etcd_context *limit_of_list, etcd_client *client)
{
    etcd_members *members = NULL;
    etcd_error *error = NULL;

    etcd_status status = etcd_members_list(client, limit_of_list, &members, &error);
    if (status != ETCD_OK) {
        int code = report_failure(options, NULL, status, error);
        int found = probe_endpoints(options, limit, client);
        return found == EXIT_OK ? code : found;
    }
    struct quorum quorum = {.client = client, .limit = limit};
    int code = probe_members(options, limit, members, &quorum);
    etcd_members_free(members);
    return code;
}

/* Listing the members gets at most half of the timeout, which leaves time for the checks if it hangs. */
int command_health(const struct options *options, etcd_client *client)
{
    int64_t ms = options->timeout_ms;
    etcd_context *limit = ms > 0 ? etcd_context_with_timeout_ms(NULL, ms) : etcd_context_new(NULL);
    etcd_context *half = ms > 0 ? etcd_context_with_timeout_ms(limit, ms - ms / 2) : etcd_context_new(limit);

    int code = ask_all(options, limit, half, client);
    etcd_context_free(half);
    etcd_context_free(limit);
    return code;
}
