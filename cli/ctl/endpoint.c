/* The endpoint commands. Each asks the endpoints in turn, and goes on after a failure. */
#include "../output.h"
#include "alarm.h"
#include "client.h"
#include "commands.h"
#include "compat.h"
#include "errors.h"
#include "format.h"
#include "json.h"
#include "table.h"
#include "text.h"
#include "timing.h"
#include "waiting.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Those of etcdctl 3.4 and 3.5, for `endpoint status`. */
static bool has_old_columns;

/* Prints the result of one endpoint, or adds it to the table. Returns whether the endpoint is well. */
typedef bool endpoint_function(const struct command_line *line, const char *endpoint, etcd_client *member, struct table *table);

static int for_each_endpoint(const struct command_line *line, endpoint_function *ask, struct table table)
{
    etcd_strings *endpoints = chosen_endpoints();
    int code = CTL_OK;

    if (output.format == JSON) json_open(NULL, '[');
    for (size_t i = 0; i < etcd_strings_len(endpoints); i++) {
        etcd_client *member = client_of_endpoint(etcd_strings_get(endpoints, i));
        if (!ask(line, etcd_strings_get(endpoints, i), member, &table)) code = CTL_ERROR;
        etcd_client_free(member);
    }
    if (output.format == JSON) json_close(']');
    finish_table(&table);
    etcd_strings_free(endpoints);
    return code;
}

static bool report_endpoint(const char *what, const char *endpoint, etcd_error *error)
{
    fprintf(stderr, "Failed to get the %s of endpoint ", what);
    report(endpoint, error);
    return false;
}

static bool is_denied(const etcd_error *error)
{
    return etcd_error_api_code(error) == ETCD_API_PERMISSION_DENIED;
}

/* Returns why the member is unhealthy, or "". The caller frees it. */
static char *find_problem(etcd_client *member)
{
    etcd_alarms *alarms = NULL;
    etcd_error *error = NULL;
    etcd_status status = reach_quorum(member, &error);

    if (status == ETCD_OK) status = etcd_maintenance_alarms(member, NULL, &alarms, &error);
    char *problem = status == ETCD_OK || is_denied(error) ? text_printf("%s", "") : error_text(error);
    if (had_no_connection(error)) warn_of_unused_timeout();
    for (size_t i = 0; i < etcd_alarms_len(alarms); i++) {
        char *longer = text_printf("%s%s ", i ? problem : "Active Alarm(s): ", alarm_name(etcd_alarms_type(alarms, i)));
        free(problem);
        problem = longer;
    }
    etcd_alarms_free(alarms);
    etcd_error_free(error);
    return problem;
}

static bool ask_health(const struct command_line *line, const char *endpoint, etcd_client *member, struct table *table)
{
    double start = now_seconds();
    char *problem = find_problem(member), *took = text_elapsed(start);
    bool is_healthy = *problem == '\0';

    (void)line;
    if (output.format == JSON) {
        json_open(NULL, '{');
        json_name("endpoint", endpoint);
        json_literal("health", "%s", bool_text(is_healthy));
        json_name("took", took);
        json_name("error", problem);
        json_close('}');
    } else if (output.format == FIELDS) {
        field_text("Endpoint", endpoint);
        field("Health", "%s", bool_text(is_healthy));
        field("Took", "%s", took);
        field("Error", "%s\n", problem);
    } else if (output.format == TABLE) {
        add_cell(table, endpoint);
        add_cell(table, bool_text(is_healthy));
        add_cell(table, took);
        add_cell(table, problem);
    } else if (is_healthy) {
        printf("%s is healthy: successfully committed proposal: took = %s\n", endpoint, took);
    } else {
        fprintf(stderr, "%s is unhealthy: failed to commit proposal: %s\n", endpoint, problem);
    }
    free(problem);
    free(took);
    return is_healthy;
}

int ctl_endpoint_health(const struct command_line *line)
{
    int code = for_each_endpoint(line, ask_health, (struct table){.titles = {"ENDPOINT", "HEALTH", "TOOK", "ERROR"}});
    if (code != CTL_OK) fail(code, "unhealthy cluster");
    return code;
}

static void print_status_json(const char *endpoint, const etcd_member_status *status)
{
    json_open(NULL, '{');
    json_name("Endpoint", endpoint);
    begin_response("Status", header_of(status));
    json_name("version", etcd_member_status_version(status));
    json_number("dbSize", etcd_member_status_db_size(status));
    json_unsigned("leader", id_number(etcd_member_status_leader_id(status)));
    json_unsigned("raftIndex", etcd_member_status_raft_index(status));
    json_unsigned("raftTerm", etcd_member_status_raft_term(status));
    json_unsigned("raftAppliedIndex", etcd_member_status_raft_applied_index(status));
    json_names("errors", etcd_member_status_errors(status));
    json_number("dbSizeInUse", etcd_member_status_db_size_in_use(status));
    json_flag("isLearner", etcd_member_status_is_learner(status));
    json_name("storageVersion", etcd_member_status_storage_version(status));
    json_number("dbSizeQuota", etcd_member_status_db_quota(status));
    json_open("downgradeInfo", '{');
    json_flag("enabled", etcd_member_status_is_downgrading(status));
    json_name("targetVersion", etcd_member_status_downgrade_version(status));
    json_close('}');
    end_response();
    json_close('}');
}

static void print_status_fields(const char *endpoint, const etcd_member_status *status)
{
    char *errors = text_joined(etcd_member_status_errors(status), " ");

    print_header(NULL, header_of(status));
    field_text("Version", etcd_member_status_version(status));
    field_text("StorageVersion", etcd_member_status_storage_version(status));
    field_number("DBSize", etcd_member_status_db_size(status));
    field_number("DBSizeInUse", etcd_member_status_db_size_in_use(status));
    field_number("DBSizeQuota", etcd_member_status_db_quota(status));
    field("Leader", "%" PRIu64, id_number(etcd_member_status_leader_id(status)));
    field("IsLearner", "%s", bool_text(etcd_member_status_is_learner(status)));
    field("RaftIndex", "%" PRIu64, etcd_member_status_raft_index(status));
    field("RaftAppliedIndex", "%" PRIu64, etcd_member_status_raft_applied_index(status));
    field("Errors", "[%s]", errors);
    field_text("Endpoint", endpoint);
    field_text("DowngradeTargetVersion", etcd_member_status_downgrade_version(status));
    field("DowngradeEnabled", "%s\n", bool_text(etcd_member_status_is_downgrading(status)));
    free(errors);
}

static void add_status_row(struct table *table, const char *endpoint, const etcd_member_status *status)
{
    uint64_t size = (uint64_t)etcd_member_status_db_size(status), in_use = (uint64_t)etcd_member_status_db_size_in_use(status);

    add_cell(table, endpoint);
    add_cell(table, etcd_member_status_member_id(status));
    add_cell(table, etcd_member_status_version(status));
    if (!has_old_columns) add_cell(table, etcd_member_status_storage_version(status));
    add_cell(table, size_text(size).text);
    if (!has_old_columns) {
        add_cell(table, size_text(in_use).text);
        take_cell(table, text_printf("%" PRIu64 "%%", in_use < size ? 100 - in_use * 100 / size : 0));
        add_cell(table, size_text((uint64_t)etcd_member_status_db_quota(status)).text);
    }
    add_cell(table, bool_text(strcmp(etcd_member_status_member_id(status), etcd_member_status_leader_id(status)) == 0));
    add_cell(table, bool_text(etcd_member_status_is_learner(status)));
    take_cell(table, text_printf("%" PRIu64, etcd_member_status_raft_term(status)));
    take_cell(table, text_printf("%" PRIu64, etcd_member_status_raft_index(status)));
    take_cell(table, text_printf("%" PRIu64, etcd_member_status_raft_applied_index(status)));
    take_cell(table, text_joined(etcd_member_status_errors(status), ", "));
    if (has_old_columns) return;
    add_cell(table, etcd_member_status_downgrade_version(status));
    add_cell(table, bool_text(etcd_member_status_is_downgrading(status)));
}

static bool ask_status(const struct command_line *line, const char *endpoint, etcd_client *member, struct table *table)
{
    etcd_member_status *status = NULL;
    etcd_error *error = NULL;

    (void)line;
    if (etcd_maintenance_status(member, NULL, NULL, &status, &error) != ETCD_OK) return report_endpoint("status", endpoint, error);
    if (output.format == JSON) print_status_json(endpoint, status);
    else if (output.format == FIELDS) print_status_fields(endpoint, status);
    else add_status_row(table, endpoint, status);
    etcd_member_status_free(status);
    return true;
}

int ctl_endpoint_status(const struct command_line *line)
{
    struct table table = {.titles = {"ENDPOINT", "ID", "VERSION", "STORAGE VERSION", "DB SIZE", "IN USE", "PERCENTAGE NOT IN USE", "QUOTA",
                                     "IS LEADER", "IS LEARNER", "RAFT TERM", "RAFT INDEX", "RAFT APPLIED INDEX", "ERRORS",
                                     "DOWNGRADE TARGET VERSION", "DOWNGRADE ENABLED"}};
    struct table old_table = {.titles = {"ENDPOINT", "ID", "VERSION", "DB SIZE", "IS LEADER", "IS LEARNER", "RAFT TERM", "RAFT INDEX",
                                         "RAFT APPLIED INDEX", "ERRORS"}};

    has_old_columns = decide_on_old_status_columns();
    return for_each_endpoint(line, ask_status, has_old_columns ? old_table : table);
}

static bool ask_hash(const struct command_line *line, const char *endpoint, etcd_client *member, struct table *table)
{
    etcd_member_status *status = NULL;
    etcd_error *error = NULL;
    int64_t wanted = flag_number(line, REV, 0), revision = 0, compact_revision = 0;
    uint32_t hash = 0;
    struct waiting waiting;
    /* The line would erase the unfinished one of JSON. */
    bool shows_time = output.format != JSON;

    if (shows_time) begin_waiting(&waiting, text_printf("Hashing %s", endpoint));
    etcd_status hashed = etcd_maintenance_hash_kv(member, NULL, NULL, wanted, &hash, &revision, &compact_revision, &error);
    if (shows_time) end_waiting(&waiting);
    if (hashed != ETCD_OK || etcd_maintenance_status(member, NULL, NULL, &status, &error) != ETCD_OK)
        return report_endpoint("hash", endpoint, error);
    if (output.format == JSON) {
        json_open(NULL, '{');
        json_name("Endpoint", endpoint);
        begin_response("HashKV", header_of(status));
        json_number("hash", hash);
        json_number("compact_revision", compact_revision);
        json_number("hash_revision", revision);
        end_response();
        json_close('}');
    } else if (output.format == FIELDS) {
        print_header(NULL, header_of(status));
        field_text("Endpoint", endpoint);
        field_number("Hash", hash);
        field("HashRevision", "%" PRId64 "\n", revision);
    } else {
        add_cell(table, endpoint);
        take_cell(table, text_printf("%" PRIu32, hash));
        take_cell(table, text_printf("%" PRId64, revision));
    }
    etcd_member_status_free(status);
    return true;
}

int ctl_endpoint_hashkv(const struct command_line *line)
{
    return for_each_endpoint(line, ask_hash, (struct table){.titles = {"ENDPOINT", "HASH", "HASH REVISION"}});
}
