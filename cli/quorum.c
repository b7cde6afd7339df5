#include "quorum.h"

#include "output.h"

#include <string.h>

static const char no_majority[] = "NO MAJORITY, writes and quorum reads fail";

static const struct {
    const char *words; /* part of etcd's error message */
    const char *state;
} alarms[] = {
    {"space exceeded", "the alarm NOSPACE is on, writes fail and reads go on; compact and defragment, then 'etcdctl alarm disarm'"},
    {"corrupt cluster", "the alarm CORRUPT is on, the members' data differ, and all requests fail"},
};

static const char *state_of(const etcd_error *error)
{
    for (size_t i = 0; i < sizeof alarms / sizeof *alarms; i++)
        if (strstr(message_of(error), alarms[i].words)) return alarms[i].state;
    return etcd_error_api_code(error) == ETCD_API_UNAUTHORIZED ? "whether writes go on is told to --user with rights alone" : no_majority;
}

void *ask_quorum(void *argument)
{
    struct quorum *quorum = argument;
    etcd_set_options *never = etcd_set_options_new();
    etcd_error *error = NULL;

    quorum->state = no_majority;
    /* No key has modified index 1, so this write needs consensus but changes nothing. */
    if (etcd_set_options_set_prev_index(never, 1) == ETCD_OK)
        etcd_keys_set(quorum->client, quorum->limit, "/_etcdc_health", "", 0, never, NULL, &error);
    if (error) {
        int32_t code = etcd_error_api_code(error);
        quorum->decides = code == ETCD_API_KEY_NOT_FOUND || code == ETCD_API_COMPARE_FAILED;
        quorum->state = quorum->decides ? "reads and writes go on all the same" : state_of(error);
    }
    etcd_error_free(error);
    etcd_set_options_free(never);
    return NULL;
}
