/* health: checks each member directly, because the cluster responds as long as any member does. */
#include "commands.h"
#include "failure.h"
#include "health_screen.h"
#include "output.h"
#include "verdict.h"

#include <unistd.h>

static void print_json(const struct probe *probe, const char *leader)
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
    if (leader) {
        fputs(",\"leader\":", stdout);
        json_text(stdout, leader);
    }
    if (!probe->is_healthy) {
        fputs(",\"reason\":", stdout);
        json_text(stdout, reason_of(probe));
    }
    puts("}");
}

static void print_line(const struct probe *probe, const char *leader)
{
    escaped_text(stdout, *probe->name ? probe->name : "-");
    printf("  %s  %s  ", state_of(probe), first_url(probe));
    if (probe->is_reachable)
        printf("%.1f ms  version %s  leader %s\n", probe->latency_ms, etcd_server_version_server(probe->version), leader ? leader : "-");
    if (!probe->is_healthy) {
        if (probe->is_reachable) fputs("  ", stdout);
        escaped_text(stdout, reason_of(probe));
        putchar('\n');
    }
}

static const char *state_of_writes(enum writes writes)
{
    switch (writes) {
    case WRITES_WORK: return "reads and writes go on all the same";
    case WRITES_DENIED: return "whether writes go on is told to --user with rights alone";
    case WRITES_NO_SPACE:
        return "the alarm NOSPACE is on, writes fail and reads go on; compact and defragment, then 'etcdctl alarm disarm'";
    case WRITES_CORRUPT: return "the alarm CORRUPT is on, the members' data differ, and all requests fail";
    case WRITES_UNSAFE: return "no write was tried, because over v2 it would crash the members on etcd 3.6";
    default: return "NO MAJORITY, writes and quorum reads fail";
    }
}

/* Scripts read these lines, so their wording is fixed. */
static void print_lines(const struct survey *survey)
{
    if (!survey->members && is_majority_lost(survey)) fprintf(stderr, "etcdc: health: %s\n", verdict_of(survey));
    for (size_t i = 0; i < survey->count; i++) print_line(&survey->probes[i], leader_of(survey, &survey->probes[i]));
    printf("%zu of %zu %s are healthy", survey->healthy, survey->count, survey->members ? "members" : "endpoints");
    /* The count includes learners and members unreachable from here, so it cannot prove that the majority is lost. */
    if (survey->members)
        printf(": %s", survey->healthy * 2 > survey->count ? "a majority, reads and writes go on" : state_of_writes(survey->quorum.writes));
    putchar('\n');
}

static void print_json_lines(const struct survey *survey)
{
    for (size_t i = 0; i < survey->count; i++) print_json(&survey->probes[i], leader_of(survey, &survey->probes[i]));
}

static int exit_code_of_survey(const struct survey *survey)
{
    if (survey->reachable == 0 && survey->quorum.writes != WRITES_WORK) return EXIT_UNREACHABLE;
    return survey->healthy == survey->count ? exit_code_of(survey->list_status, survey->list_error) : EXIT_UNHEALTHY;
}

int command_health(const struct options *options, etcd_client *client)
{
    bool has_screen = !options->json && isatty(STDOUT_FILENO);
    struct survey survey;

    take_survey(&survey, client, options->timeout_ms, has_screen);
    /* In an outage the missing list is only a symptom, and the screen names the cause. */
    bool screen_says_all = has_screen && options->verbosity == 0 && (survey.reachable == 0 || is_majority_lost(&survey));
    if (!survey.members && !screen_says_all) print_failure(options, NULL, survey.list_status, survey.list_error);

    if (has_screen) print_health_screen(&survey);
    else if (options->json) print_json_lines(&survey);
    else print_lines(&survey);
    int code = exit_code_of_survey(&survey);
    clear_survey(&survey);
    return code;
}
