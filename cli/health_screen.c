#include "health_screen.h"

#include "ctl/alarm.h"
#include "failure.h"
#include "output.h"
#include "paragraph.h"
#include "verdict.h"

#include <inttypes.h>
#include <locale.h>
#include <stdlib.h>
#include <string.h>

/* The members are not asked at the same instant, so a busy cluster always shows some lag. */
enum { NOTABLE_LAG = 1000, NOTABLE_PERCENT_OF_QUOTA = 80 };

enum { STATE, ROLE, VERSION, DELAY, LAG, DATABASE, COLUMNS };
enum { CELL_SIZE = 72, LONGEST_VERSION = 14, GAP = 2 };

struct row {
    const char *label, *state_colour;
    char cells[COLUMNS][CELL_SIZE]; /* ASCII; empty = unknown */
};

struct widths {
    size_t label, cells[COLUMNS]; /* 0 = the column is left out */
};

static const char *label_of(const struct probe *probe)
{
    return *probe->name ? probe->name : has_started(probe) ? first_url(probe) : probe->id;
}

static bool is_leader(const struct survey *survey, const struct probe *probe)
{
    const char *id = probe->status ? etcd_member_status_member_id(probe->status) : probe->id;
    return survey->leader_id && strcmp(id, survey->leader_id) == 0;
}

static const char *role_of(const struct survey *survey, const struct probe *probe)
{
    if (is_proxy(probe)) return "proxy";
    if (probe->is_learner) return "learner";
    if (!survey->leader_id || (!survey->members && !probe->status) || is_majority_lost(survey)) return "";
    if (is_leader(survey, probe)) return "leader";
    return probe->is_reachable || probe->status ? "follower" : "";
}

/* A member does not know what it misses, so a small lag means something only beside the leader's index. */
static bool can_tell_lag(const struct survey *survey, const struct probe *probe)
{
    if (!survey->leader_id || etcd_member_status_raft_index(probe->status) == 0) return false;
    for (size_t i = 0; i < survey->count; i++)
        if (survey->probes[i].status && is_leader(survey, &survey->probes[i])) return true;
    return lag_of(survey, probe) >= NOTABLE_LAG;
}

static void fill_version(char *cell, const struct probe *probe)
{
    const char *version = probe->is_reachable ? etcd_server_version_server(probe->version) : etcd_member_status_version(probe->status);

    snprintf(cell, CELL_SIZE, "%.*s", LONGEST_VERSION, version ? version : "");
    for (; *cell; cell++)
        if (*cell < ' ' || *cell > '~') *cell = '?';
}

static struct row row_of(const struct survey *survey, const struct probe *probe)
{
    struct row row = {.label = label_of(probe), .state_colour = probe->is_healthy ? GREEN : RED};
    int64_t size = etcd_member_status_db_size(probe->status), quota = etcd_member_status_db_quota(probe->status);

    snprintf(row.cells[STATE], CELL_SIZE, "%s", state_of(probe));
    snprintf(row.cells[ROLE], CELL_SIZE, "%s", role_of(survey, probe));
    fill_version(row.cells[VERSION], probe);
    if (probe->is_reachable && !probe->error)
        snprintf(row.cells[DELAY], CELL_SIZE, "%.*f ms", probe->latency_ms < 10 ? 1 : 0, probe->latency_ms);
    if (can_tell_lag(survey, probe)) snprintf(row.cells[LAG], CELL_SIZE, "%" PRIu64, lag_of(survey, probe));
    if (size > 0)
        snprintf(row.cells[DATABASE], CELL_SIZE, "%s%s%s", size_text((uint64_t)size).text, quota > 0 ? " of " : "",
                 quota > 0 ? size_text((uint64_t)quota).text : "");
    return row;
}

static size_t larger(size_t one, size_t other)
{
    return one > other ? one : other;
}

static struct widths measure(const struct row *titles, const struct row *rows, size_t count)
{
    struct widths widths = {.label = strlen(titles->label)};
    size_t used = 0, columns = terminal_columns(stdout);

    for (size_t column = 0; column < COLUMNS; column++) {
        size_t width = 0;
        for (size_t i = 0; i < count; i++) width = larger(width, strlen(rows[i].cells[column]));
        if (width == 0) continue;
        widths.cells[column] = larger(width, strlen(titles->cells[column]));
        used += GAP + widths.cells[column];
    }
    for (size_t i = 0; i < count; i++) {
        size_t width = escaped_width(rows[i].label);
        if (used + width <= columns) widths.label = larger(widths.label, width);
    }
    return widths;
}

static void print_row(const struct row *row, const struct widths *widths)
{
    size_t label_width = escaped_width(row->label), spaces = widths->label;

    /* A long name gets a line of its own, because shortened names could look alike. */
    if (label_width > widths->label) {
        print_paragraph("%s", row->label);
    } else {
        escaped_text(stdout, row->label);
        spaces -= label_width;
    }
    for (size_t column = 0; column < COLUMNS; column++) {
        if (widths->cells[column] == 0) continue;
        const char *text = *row->cells[column] ? row->cells[column] : "-";
        size_t padding = widths->cells[column] - strlen(text), before = column == DELAY || column == LAG ? padding : 0;

        printf("%*s", (int)(spaces + GAP + before), "");
        if (column == STATE && row->state_colour) printf("%s%s%s", colour(stdout, row->state_colour), text, colour(stdout, PLAIN));
        else fputs(text, stdout);
        spaces = padding - before;
    }
    putchar('\n');
}

static void print_table(const struct survey *survey)
{
    struct row titles = {survey->members ? "MEMBER" : "ENDPOINT", NULL, {"STATE", "ROLE", "VERSION", "DELAY", "LAG", "DATABASE"}};
    struct row *rows = must_have(calloc(survey->count + 1, sizeof *rows));

    for (size_t i = 0; i < survey->count; i++) rows[i] = row_of(survey, &survey->probes[i]);
    struct widths widths = measure(&titles, rows, survey->count);
    print_row(&titles, &widths);
    for (size_t i = 0; i < survey->count; i++) print_row(&rows[i], &widths);
    free(rows);
}

/* Returns NULL if the member is healthy, or only shares a problem of the whole cluster. */
static const char *own_problem(const struct survey *survey, const struct probe *probe)
{
    if (probe->is_healthy) return NULL;
    if (!probe->is_reachable) return reason_of(probe);
    if (is_majority_lost(survey)) return NULL;
    if (probe->status && strcmp(etcd_member_status_leader_id(probe->status), "0") == 0)
        return "it has no leader; check its connections to the other members";
    return !probe->error && etcd_alarms_len(survey->alarms) > 0 ? NULL : reason_of(probe);
}

static void print_problems(const struct survey *survey, const struct probe *probe)
{
    const char *label = label_of(probe), *problem = own_problem(survey, probe);
    int64_t quota = etcd_member_status_db_quota(probe->status), in_use = etcd_member_status_db_size_in_use(probe->status);
    double percent = quota > 0 ? 100 * (double)etcd_member_status_db_size(probe->status) / (double)quota : 0;
    /* The error of an attempt names its endpoint, which is the label if no members are known. */
    bool names_itself = !survey->members && !probe->is_reachable && etcd_error_endpoint(etcd_error_list_get(probe->error, 0));

    if (problem && names_itself) print_paragraph("%s", problem);
    else if (problem) print_paragraph("%s: %s", label, problem);
    if (!probe->is_reachable && probe->status && survey->members)
        print_paragraph("%s: it does answer through a given endpoint", label);
    if (lag_of(survey, probe) >= NOTABLE_LAG)
        print_paragraph("%s: it is %" PRIu64 " Raft entries behind, so its local reads are stale", label, lag_of(survey, probe));
    if (percent >= NOTABLE_PERCENT_OF_QUOTA)
        print_paragraph("%s: its database is at %.0f%% of the quota, with %s in use", label, percent, size_text((uint64_t)in_use).text);
}

static void print_alarms(const struct survey *survey)
{
    for (size_t i = 0; i < etcd_alarms_len(survey->alarms); i++) {
        const char *id = etcd_alarms_member_id(survey->alarms, i), *name = name_of_member(survey, id);
        print_paragraph("Alarm %s, raised by member %s.", alarm_name(etcd_alarms_type(survey->alarms, i)), name && *name ? name : id);
    }
}

static void explain_missing_details(const struct survey *survey)
{
    bool is_missing = false;

    for (size_t i = 0; i < survey->count; i++) is_missing |= survey->probes[i].wants_login && !survey->probes[i].status;
    if (!is_missing || !survey->members) return;
    if (survey->is_status_denied) print_paragraph("This etcd tells the leader, the lag and the sizes only to the role root.");
    else print_paragraph("Lag and size need the login, which is sent only to the endpoints that you give.");
}

static int compare_labels(const void *one, const void *other)
{
    return strcmp(label_of(one), label_of(other));
}

void print_health_screen(struct survey *survey)
{
    qsort(survey->probes, survey->count, sizeof *survey->probes, compare_labels);
    setlocale(LC_CTYPE, ""); /* for the width of names */
    print_table(survey);
    putchar('\n');
    for (size_t i = 0; i < survey->count; i++) print_problems(survey, &survey->probes[i]);
    print_alarms(survey);
    explain_missing_details(survey);
    printf("%zu of %zu %s are healthy%s.\n", survey->healthy, survey->count, survey->members ? "members" : "endpoints",
           survey->alarms && etcd_alarms_len(survey->alarms) == 0 ? ", and no alarm is on" : "");
    fputs(colour(stdout, BOLD), stdout);
    print_paragraph("%s", verdict_of(survey));
    fputs(colour(stdout, PLAIN), stdout);
}
