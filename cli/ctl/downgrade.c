/* The downgrade commands, which prepare a cluster for the previous minor version of etcd. */
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "message.h"

#include <stdio.h>

static int downgrade(const struct command_line *line, int action, const char *name)
{
    const char *target = line->count > 0 ? line->arguments[0].text : NULL;
    char *version = NULL;
    etcd_error *error = NULL;

    if (target && *target == '\0') fail(CTL_BAD_ARGUMENTS, "downgrade %s needs a VERSION, such as 3.6", name);
    check(etcd_maintenance_downgrade(client(), NULL, action, target, &version, &error), &error);
    if (output.format == SIMPLE) {
        printf("Downgrade %s success, cluster version %s\n", name, version);
    } else {
        begin_response(NULL, current_header());
        if (prints_messages()) message_text("version", 2, version);
        else field_text("Version", version);
        end_response();
    }
    etcd_string_free(version);
    return CTL_OK;
}

int ctl_downgrade_validate(const struct command_line *line)
{
    return downgrade(line, ETCD_DOWNGRADE_VALIDATE, "validate");
}

int ctl_downgrade_enable(const struct command_line *line)
{
    return downgrade(line, ETCD_DOWNGRADE_ENABLE, "enable");
}

int ctl_downgrade_cancel(const struct command_line *line)
{
    return downgrade(line, ETCD_DOWNGRADE_CANCEL, "cancel");
}
