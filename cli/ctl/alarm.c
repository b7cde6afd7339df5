#include "alarm.h"

#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "message.h"

#include <inttypes.h>
#include <stdio.h>

const char *alarm_name(etcd_alarm_type type)
{
    return type == ETCD_ALARM_NOSPACE ? "NOSPACE" : type == ETCD_ALARM_CORRUPT ? "CORRUPT" : "UNKNOWN";
}

static void print_alarm(uint64_t member, etcd_alarm_type type)
{
    if (prints_messages()) {
        open_message(NULL, 2);
        message_unsigned("memberID", 1, member);
        message_number("alarm", 2, type);
        close_message();
    } else if (output.format == FIELDS) {
        field_id("MemberID", member);
        field("AlarmType", "%s\n", alarm_name(type));
    } else {
        printf("memberID:%" PRIu64 " alarm:%s\n", member, alarm_name(type));
    }
}

static int list_alarms(bool disarms)
{
    etcd_alarms *alarms = NULL;
    etcd_error *error = NULL;

    check(etcd_maintenance_alarms(client(), NULL, &alarms, &error), &error);
    size_t count = etcd_alarms_len(alarms);
    /* One by one, so that the output names exactly those that were disarmed. */
    for (size_t i = 0; disarms && i < count; i++)
        check(etcd_maintenance_disarm(client(), NULL, etcd_alarms_member_id(alarms, i), etcd_alarms_type(alarms, i), &error), &error);

    if (output.format != SIMPLE) begin_response(NULL, current_header());
    if (count > 0) open_list("alarms");
    for (size_t i = 0; i < count; i++) print_alarm(id_number(etcd_alarms_member_id(alarms, i)), etcd_alarms_type(alarms, i));
    if (count > 0) close_list();
    end_response();
    etcd_alarms_free(alarms);
    return CTL_OK;
}

int ctl_alarm_list(const struct command_line *line)
{
    (void)line;
    return list_alarms(false);
}

int ctl_alarm_disarm(const struct command_line *line)
{
    (void)line;
    return list_alarms(true);
}
