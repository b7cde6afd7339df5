#include "auth.h"

#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "message.h"
#include "quoting.h"
#include "text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

void check_repeatable(etcd_status status, etcd_error **error)
{
    /* These are the fixed texts of etcd's v2 API, which has no numbers for them. */
    const char *message = etcd_error_api_message(*error);
    if (message && (starts_with(message, "auth: already ") || starts_with(message, "auth: Granting duplicate role"))) etcd_error_free(*error);
    else check(status, error);
}

int print_names(const char *json_field, const char *field_name, etcd_strings *names)
{
    if (output.format != SIMPLE) begin_response(NULL, current_header());
    if (prints_messages()) {
        message_texts(json_field, 2, names);
    } else if (output.format == FIELDS) {
        printf("\"%s\" :", field_name);
        for (size_t i = 0; i < etcd_strings_len(names); i++) {
            char *name = quoted(etcd_strings_get(names, i), strlen(etcd_strings_get(names, i)));
            printf(" %s", name);
            free(name);
        }
        putchar('\n');
    } else {
        for (size_t i = 0; i < etcd_strings_len(names); i++) puts(etcd_strings_get(names, i));
    }
    end_response();
    etcd_strings_free(names);
    return CTL_OK;
}

int ctl_auth_enable(const struct command_line *line)
{
    etcd_error *error = NULL;

    (void)line;
    check_repeatable(etcd_auth_enable(client(), NULL, &error), &error);
    puts("Authentication Enabled");
    return CTL_OK;
}

int ctl_auth_disable(const struct command_line *line)
{
    etcd_error *error = NULL;

    (void)line;
    check_repeatable(etcd_auth_disable(client(), NULL, &error), &error);
    puts("Authentication Disabled");
    return CTL_OK;
}

int ctl_auth_status(const struct command_line *line)
{
    etcd_error *error = NULL;
    bool is_enabled = false;
    uint64_t revision = 0;

    (void)line;
    check(etcd_auth_status(client(), NULL, &is_enabled, &error), &error);
    /* etcd 3.4 does not tell the revision. */
    etcd_status status = etcd_auth_revision(client(), NULL, &revision, &error);
    if (status == ETCD_ERR_UNSUPPORTED) etcd_error_free(error);
    else check(status, &error);

    if (prints_messages()) {
        begin_response(NULL, current_header());
        message_flag("enabled", 2, is_enabled);
        message_unsigned("authRevision", 3, revision);
        end_response();
    } else {
        printf("Authentication Status: %s\n", bool_text(is_enabled));
        if (status == ETCD_OK) printf("AuthRevision: %" PRIu64 "\n", revision);
    }
    return CTL_OK;
}
