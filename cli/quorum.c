#include "quorum.h"

#include <string.h>

/* The keys API has no codes for the alarms, so only etcd's own words tell them. */
static bool has_etcd_said(const etcd_error *error, const char *words)
{
    const char *message = etcd_error_api_message(error), *cause = etcd_error_api_cause(error);

    for (size_t i = 0; i < etcd_error_list_len(error); i++)
        if (has_etcd_said(etcd_error_list_get(error, i), words)) return true;
    return (message && strstr(message, words)) || (cause && strstr(cause, words));
}

static enum writes meaning_of(const etcd_error *error)
{
    int32_t code = etcd_error_api_code(error);

    if (code == ETCD_API_KEY_NOT_FOUND || code == ETCD_API_COMPARE_FAILED) return WRITES_WORK;
    if (has_etcd_said(error, "space exceeded")) return WRITES_NO_SPACE;
    if (has_etcd_said(error, "corrupt cluster")) return WRITES_CORRUPT;
    return code == ETCD_API_UNAUTHORIZED ? WRITES_DENIED : WRITES_FAIL;
}

void *ask_quorum(void *argument)
{
    struct quorum *quorum = argument;

    if (etcd_client_protocol(quorum->client) == ETCD_PROTOCOL_V2 && quorum->must_avoid_v2) {
        quorum->writes = WRITES_UNSAFE;
        return NULL;
    }

    etcd_set_options *never = etcd_set_options_new();
    etcd_error *error = NULL;

    /* No key has modified index 1, so this write needs consensus but changes nothing. */
    if (etcd_set_options_set_prev_index(never, 1) == ETCD_OK)
        etcd_keys_set(quorum->client, quorum->limit, "/_etcdc_health", "", 0, never, NULL, &error);
    quorum->writes = error ? meaning_of(error) : WRITES_FAIL;
    etcd_error_free(error);
    etcd_set_options_free(never);
    return NULL;
}
