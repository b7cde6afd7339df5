/* The role commands. */
#define _POSIX_C_SOURCE 200809L

#include "auth.h"
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "kv_options.h"
#include "message.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

/* In the order of etcd's own numbers. */
static const struct {
    const char *name;
    etcd_permission permission;
} permissions[] = {{"READ", ETCD_READ}, {"WRITE", ETCD_WRITE}, {"READWRITE", ETCD_READ_WRITE}};
enum { PERMISSIONS = sizeof permissions / sizeof permissions[0] };

struct range {
    const char *key, *end;
    size_t key_length, end_length;
};

/* etcd gives this role every permission, whether or not it was added. The library counts it as always there. */
static bool is_root(const char *role)
{
    return strcmp(role, "root") == 0;
}

static void check_role(const char *role, etcd_status status, etcd_error **error)
{
    if (is_root(role) && etcd_error_is_role_not_found(*error)) etcd_error_free(*error);
    else check(status, error);
}

static struct range range_at(const etcd_ranges *ranges, size_t index)
{
    struct range range;
    range.key = etcd_ranges_key(ranges, index, &range.key_length);
    range.end = etcd_ranges_range_end(ranges, index, &range.end_length);
    return range;
}

/* Returns the first key after all that begin with `prefix`, or "" if there is none. The caller frees it. */
static char *prefix_end(const char *prefix)
{
    char *end = allocated(strdup(prefix));
    size_t length = strlen(end);

    while (length > 0 && (unsigned char)end[length - 1] == 0xFF) end[--length] = '\0';
    if (length > 0) end[length - 1] = (char)((unsigned char)end[length - 1] + 1);
    return end;
}

static void print_ranges(const char *title, const etcd_ranges *ranges, etcd_permission excluded)
{
    puts(title);
    for (size_t i = 0; i < etcd_ranges_len(ranges); i++) {
        if (etcd_ranges_permission(ranges, i) == excluded) continue;
        struct range range = range_at(ranges, i);
        char *end = prefix_end(range.key);
        if (range.end_length == 0) printf("\t%s\n", range.key);
        else if (*range.end == '\0') printf("\t[%s, <open ended>\n", range.key);
        else if (strcmp(range.end, end) == 0) printf("\t[%s, %s) (prefix %s)\n", range.key, range.end, range.key);
        else printf("\t[%s, %s)\n", range.key, range.end);
        free(end);
    }
}

static void print_permission(struct range range, etcd_permission permission)
{
    int type = 0;

    while (type < PERMISSIONS - 1 && permissions[type].permission != permission) type++;
    if (prints_messages()) {
        open_message(NULL, 2);
        message_number("permType", 1, type);
        message_bytes("key", 2, range.key, range.key_length);
        message_bytes("range_end", 3, range.end, range.end_length);
        close_message();
    } else {
        field("PermType", " %s", permissions[type].name);
        field_bytes("Key", range.key, range.key_length);
        field_bytes("RangeEnd", range.end, range.end_length);
    }
}

void print_role(const char *role)
{
    etcd_ranges *ranges = NULL;
    etcd_error *error = NULL;

    check_role(role, etcd_auth_role_ranges(client(), NULL, role, &ranges, &error), &error);
    if (output.format == SIMPLE && is_root(role)) {
        puts("Role root\nKV Read:\n\t[, <open ended>\nKV Write:\n\t[, <open ended>");
    } else if (output.format == SIMPLE) {
        printf("Role %s\n", role);
        print_ranges("KV Read:", ranges, ETCD_WRITE);
        print_ranges("KV Write:", ranges, ETCD_READ);
    } else {
        bool is_array = etcd_ranges_len(ranges) > 0;
        begin_response(NULL, current_header());
        if (is_array) open_list("perm");
        for (size_t i = 0; i < etcd_ranges_len(ranges); i++) print_permission(range_at(ranges, i), etcd_ranges_permission(ranges, i));
        if (is_array) close_list();
        end_response();
    }
    etcd_ranges_free(ranges);
}

int ctl_role_get(const struct command_line *line)
{
    print_role(line->arguments[0].text);
    return CTL_OK;
}

int ctl_role_add(const struct command_line *line)
{
    const char *role = line->arguments[0].text;
    etcd_strings *roles = NULL;
    etcd_error *error = NULL;

    /* For root, only the connection and the user's rights are checked. */
    if (is_root(role)) check(etcd_auth_role_list(client(), NULL, &roles, &error), &error);
    else check(etcd_auth_role_add(client(), NULL, role, &error), &error);
    etcd_strings_free(roles);
    return print_done("Role %s created", role);
}

int ctl_role_delete(const struct command_line *line)
{
    etcd_error *error = NULL;

    check(etcd_auth_role_remove(client(), NULL, line->arguments[0].text, &error), &error);
    return print_done("Role %s deleted", line->arguments[0].text);
}

int ctl_role_list(const struct command_line *line)
{
    etcd_strings *roles = NULL;
    etcd_error *error = NULL;

    (void)line;
    check(etcd_auth_role_list(client(), NULL, &roles, &error), &error);
    return print_names("roles", "Roles", roles);
}

static etcd_permission permission_named(const char *name)
{
    for (int type = 0; type < PERMISSIONS; type++)
        if (strcasecmp(permissions[type].name, name) == 0) return permissions[type].permission;
    fail(CTL_BAD_ARGUMENTS, "the permission is read, write or readwrite, not '%s'", name);
}

int ctl_role_grant(const struct command_line *line)
{
    size_t end_length = 0;
    const char *role = line->arguments[0].text, *key = line->arguments[2].text, *end = range_end_of(line, 3, &end_length);
    etcd_permission permission = permission_named(line->arguments[1].text);
    etcd_error *error = NULL;

    check_role(role, etcd_auth_role_grant_range(client(), NULL, role, key, ETCD_STRLEN, end, end_length, permission, &error), &error);
    return print_done("Role %s updated", role);
}

int ctl_role_revoke(const struct command_line *line)
{
    size_t end_length = 0;
    const char *role = line->arguments[0].text, *key = line->arguments[1].text, *end = range_end_of(line, 2, &end_length);
    etcd_error *error = NULL;

    check(etcd_auth_role_revoke_range(client(), NULL, role, key, ETCD_STRLEN, end, end_length, &error), &error);
    if (end_length == 0) return print_done("Permission of key %s is revoked from role %s", key, role);

    char *after_prefix = prefix_end(key);
    if (!end) end = after_prefix;
    print_done("Permission of range [%s, %s%s is revoked from role %s", key, end, *end ? ")" : "<open ended>", role);
    free(after_prefix);
    return CTL_OK;
}
