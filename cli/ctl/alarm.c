#include "alarm.h"

#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "json.h"

#include <inttypes.h>
#include <stdio.h>

const char *alarm_name(etcd_alarm_type type)
{
    return type == ETCD_ALARM_NOSPACE ? "NOSPACE" : type == ETCD_ALARM_CORRUPT ? "CORRUPT" : "UNKNOWN";
}

static void print_alarm(uint64_t member, etcd_alarm_type type)
{
    if (output.format == JSON) {
        json_literal(NULL, "{\"memberID\":%" PRIu64 ",\"alarm\":%" PRId32 "}", member, type);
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
    if (output.format == JSON && count > 0) json_open("alarms", '[');
    for (size_t i = 0; i < count; i++) print_alarm(id_number(etcd_alarms_member_id(alarms, i)), etcd_alarms_type(alarms, i));
    if (output.format == JSON && count > 0) json_close(']');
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
