/* The lease commands. In their JSON, the header's fields are not an object of their own. */
#define _POSIX_C_SOURCE 200809L

#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "json.h"
#include "message.h"
#include "timing.h"

#include <inttypes.h>
#include <stdio.h>

#define LEASE_ID "lease %016" PRIx64

static int64_t lease_of(const struct command_line *line)
{
    return parse_number(line->arguments[0].text, 16, "ID", CTL_BAD_ARGUMENTS);
}

static void begin_lease_response(void)
{
    open_message(NULL, 0);
    print_header(NULL, current_header());
}

static void print_ttl(int64_t lease, int64_t ttl_ms, bool is_grant)
{
    int64_t seconds = ttl_ms / 1000;

    if (output.format == SIMPLE) {
        printf(LEASE_ID " %s with TTL(%" PRId64 "%s)\n", (uint64_t)lease, is_grant ? "granted" : "keepalived", seconds, is_grant ? "s" : "");
        return;
    }
    begin_lease_response();
    if (prints_messages()) {
        message_number("ID", 2, lease);
        message_number("TTL", 3, seconds);
        if (is_grant && output.format == JSON) json_literal("Error", "\"\"");
    } else {
        field_lease("ID", lease);
        field_number("TTL", seconds);
    }
    end_response();
}

int ctl_lease_grant(const struct command_line *line)
{
    int64_t seconds = parse_number(line->arguments[0].text, 10, "SECONDS", CTL_BAD_ARGUMENTS), lease = 0, granted_ms = 0;
    etcd_error *error = NULL;

    check(etcd_lease_grant(client(), NULL, ttl_ms_of(seconds), 0, &lease, &granted_ms, &error), &error);
    print_ttl(lease, granted_ms, true);
    return CTL_OK;
}

int ctl_lease_revoke(const struct command_line *line)
{
    int64_t lease = lease_of(line);
    etcd_error *error = NULL;

    check(etcd_lease_revoke(client(), NULL, lease, &error), &error);
    return print_done(LEASE_ID " revoked", (uint64_t)lease);
}

static void print_keys(const etcd_lease_info *info)
{
    for (size_t i = 0; i < etcd_lease_info_key_count(info); i++) {
        size_t length = 0;
        const char *key = etcd_lease_info_key(info, i, &length);
        if (output.format == SIMPLE && i > 0) putchar(' ');
        if (prints_messages()) message_bytes(NULL, 5, key, length);
        else if (output.format == FIELDS) field_bytes("Key", key, length);
        else fwrite(key, 1, length, stdout);
    }
}

/* `info` is NULL for a lease that does not exist. */
static void print_info(int64_t lease, const etcd_lease_info *info, bool with_keys)
{
    int64_t left = info ? etcd_lease_info_ttl_ms(info) / 1000 : -1, granted = etcd_lease_info_granted_ttl_ms(info) / 1000;

    if (output.format != SIMPLE) begin_lease_response();
    if (output.format == JSON) {
        json_literal(NULL, "\"id\":%" PRId64 ",\"ttl\":%" PRId64 ",\"granted-ttl\":%" PRId64, lease, left, granted);
        if (etcd_lease_info_key_count(info) == 0) {
            json_literal("keys", "null");
        } else {
            json_open("keys", '[');
            print_keys(info);
            json_close(']');
        }
    } else if (output.format == PROTOBUF) {
        message_number(NULL, 2, lease);
        message_number(NULL, 3, left);
        message_number(NULL, 4, granted);
        print_keys(info);
    } else if (output.format == FIELDS) {
        field_lease("ID", lease);
        field_number("TTL", left);
        field_number("GrantedTTL", granted);
        print_keys(info);
    } else if (info) {
        printf(LEASE_ID " granted with TTL(%" PRId64 "s), remaining(%" PRId64 "s)", (uint64_t)lease, granted, left);
        fputs(with_keys ? ", attached keys([" : "", stdout);
        print_keys(info);
        puts(with_keys ? "])" : "");
    } else {
        printf(LEASE_ID " already expired\n", (uint64_t)lease);
    }
    end_response();
}

int ctl_lease_timetolive(const struct command_line *line)
{
    int64_t lease = lease_of(line);
    etcd_lease_info *info = NULL;
    etcd_error *error = NULL;
    etcd_status status = etcd_lease_get(client(), NULL, lease, is_on(line, KEYS), &info, &error);

    if (etcd_error_api_code(error) != ETCD_API_LEASE_NOT_FOUND) check_as(CTL_BAD_CONNECTION, status, &error);
    print_info(lease, info, is_on(line, KEYS));
    etcd_lease_info_free(info);
    etcd_error_free(error);
    return CTL_OK;
}

int ctl_lease_list(const struct command_line *line)
{
    etcd_leases *leases = NULL;
    etcd_error *error = NULL;

    (void)line;
    check_as(CTL_BAD_CONNECTION, etcd_lease_list(client(), NULL, &leases, &error), &error);
    if (output.format == SIMPLE) printf("found %zu leases\n", etcd_leases_len(leases));
    else begin_lease_response();
    open_list("leases");
    for (size_t i = 0; i < etcd_leases_len(leases); i++) {
        int64_t lease = etcd_leases_get(leases, i);
        open_message(NULL, 2);
        if (prints_messages()) message_number("id", 1, lease);
        else if (output.format == FIELDS) field_lease("ID", lease);
        else printf("%016" PRIx64 "\n", (uint64_t)lease);
        close_message();
    }
    close_list();
    end_response();
    etcd_leases_free(leases);
    return CTL_OK;
}

/* Prints each renewal, which a session would not show. It tries again through an outage, since etcd extends leases after one. */
static int keep_renewing(int64_t lease)
{
    enum { RETRY_PAUSE_MS = 500 };
    int64_t interval_ms = 0;

    for (;;) {
        /* A short lease cannot wait for the usual timeout of a silent member. */
        etcd_context *limit = interval_ms > 0 ? etcd_context_with_timeout_ms(NULL, interval_ms) : NULL;
        etcd_error *error = NULL;
        int64_t ttl_ms = 0;
        etcd_status status = etcd_lease_keep_alive(client(), limit, lease, &ttl_ms, &error);

        etcd_context_free(limit);
        if (etcd_error_api_code(error) == ETCD_API_LEASE_NOT_FOUND) {
            etcd_error_free(error);
            if (output.format == SIMPLE) printf(LEASE_ID " expired or revoked.\n", (uint64_t)lease);
            return CTL_OK;
        }
        if (interval_ms > 0 && is_outage(status)) {
            warn(error);
            pause_ms(RETRY_PAUSE_MS);
            continue;
        }
        check_as(CTL_BAD_CONNECTION, status, &error);
        print_ttl(lease, ttl_ms, false);
        flush_or_fail();
        interval_ms = ttl_ms / 3;
        pause_ms(interval_ms);
    }
}

int ctl_lease_keep_alive(const struct command_line *line)
{
    int64_t lease = lease_of(line), ttl_ms = 0;
    etcd_error *error = NULL;

    if (!is_on(line, ONCE)) return keep_renewing(lease);
    check_as(CTL_BAD_CONNECTION, etcd_lease_keep_alive(client(), NULL, lease, &ttl_ms, &error), &error);
    print_ttl(lease, ttl_ms, false);
    return CTL_OK;
}
