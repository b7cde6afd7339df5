#include "verdict.h"

#include "failure.h"

static bool has_alarm(const struct survey *survey, etcd_alarm_type type)
{
    for (size_t i = 0; i < etcd_alarms_len(survey->alarms); i++)
        if (etcd_alarms_type(survey->alarms, i) == type) return true;
    return false;
}

/* A member's /health and the list of alarms both need a majority, so they prove it to a user who may not write. */
static bool is_majority_proven(const struct survey *survey)
{
    return survey->healthy > 0 || survey->alarms || survey->quorum.writes == WRITES_WORK;
}

bool is_majority_lost(const struct survey *survey)
{
    if (is_majority_proven(survey)) return false;
    if (survey->members) return survey->quorum.writes == WRITES_FAIL || survey->quorum.writes == WRITES_UNSAFE;

    /* The list needs a login, and a login needs a majority. Any other obstacle would have caused a refusal. */
    int code = exit_code_of(survey->list_status, survey->list_error);
    return survey->reachable > 0 && !survey->leader_id && (code == EXIT_UNREACHABLE || code == EXIT_TIMED_OUT);
}

static const char *verdict_without_list(const struct survey *survey)
{
    if (survey->reachable == 0) return "No endpoint answers: check that etcd runs, and the addresses and certificates.";
    if (survey->healthy > 0) return "The cluster has a majority, but did not list its members.";
    return "No endpoint is healthy, and the cluster did not list its members.";
}

static const char *verdict_with_majority(const struct survey *survey)
{
    size_t voters = 0, healthy_voters = 0;

    for (size_t i = 0; i < survey->count; i++) {
        voters += !survey->probes[i].is_learner;
        healthy_voters += !survey->probes[i].is_learner && survey->probes[i].is_healthy;
    }
    if (survey->quorum.writes == WRITES_FAIL) return "The cluster has a majority, but a write through the given endpoints failed.";
    if (survey->count == 0 || is_proxy(&survey->probes[0]))
        return "Reads and writes work, but a proxy hides the members: give their own URLs.";
    if (survey->healthy == survey->count) return "The cluster is healthy: reads and writes work.";
    if (healthy_voters < voters && healthy_voters == voters / 2 + 1) return "Reads and writes work, but one more failure may stop them.";
    return "Reads and writes work, but not every member passed its check.";
}

const char *verdict_of(const struct survey *survey)
{
    enum writes writes = survey->quorum.writes;

    if (is_majority_lost(survey))
        return "The majority is lost, or cut off from the members that answer: writes, quorum reads and logins fail until more than half "
               "of the members are connected.";
    if (!survey->members) return verdict_without_list(survey);
    if (writes == WRITES_CORRUPT || has_alarm(survey, ETCD_ALARM_CORRUPT))
        return "The members' data differ, so requests over v3 fail: replace the corrupt member, then run 'etcdc ctl alarm disarm'.";
    if (writes == WRITES_NO_SPACE || has_alarm(survey, ETCD_ALARM_NOSPACE))
        return "The database is full, so writes over v3 fail: compact and defragment it, then run 'etcdc ctl alarm disarm'.";
    if (writes == WRITES_UNSAFE)
        return "No write was tried, because over v2 it would crash the members on etcd 3.6: start every member without --enable-v2.";
    if (!is_majority_proven(survey)) return "Whether writes work is unknown: ask again with a --user who may write.";
    return verdict_with_majority(survey);
}
