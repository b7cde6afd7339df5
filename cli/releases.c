#include "releases.h"

#include "ctl/text.h"
#include "failure.h"

#include <stdlib.h>

enum { MAX_WAIT_MS = 1000, LAST_MINOR_WITH_V2 = 5 };

void expect_releases(struct releases *releases, size_t members, int64_t timeout_ms)
{
    /* A silent member must leave the others time for their checks. */
    int64_t wait_ms = timeout_ms / 4 + 1;

    if (timeout_ms <= 0 || wait_ms > MAX_WAIT_MS) wait_ms = MAX_WAIT_MS;
    atomic_init(&releases->unreported, members);
    atomic_init(&releases->has_too_new, false);
    releases->wait = must_have(etcd_context_with_timeout_ms(NULL, wait_ms));
}

void clear_releases(struct releases *releases)
{
    etcd_context_free(releases->wait);
}

/* Returns 0 unless the server is etcd 3. */
static long minor_of(const etcd_server_version *version)
{
    const char *text = etcd_server_version_server(version);

    return text && starts_with(text, "3.") ? strtol(text + 2, NULL, 10) : 0;
}

bool is_too_new_for_v2(const etcd_server_version *version)
{
    return minor_of(version) > LAST_MINOR_WITH_V2;
}

void report_release(struct releases *releases, const etcd_server_version *version)
{
    if (is_too_new_for_v2(version)) atomic_store(&releases->has_too_new, true);
    bool is_last = atomic_fetch_sub(&releases->unreported, 1) == 1;
    /* The members of a cluster are at most one minor release apart, so any but 3.5 answers the question. */
    bool is_decisive = version && minor_of(version) != LAST_MINOR_WITH_V2;
    if (is_last || is_decisive) etcd_context_cancel(releases->wait);
}

bool is_any_too_new_for_v2(struct releases *releases)
{
    etcd_context_wait(releases->wait, -1);
    return atomic_load(&releases->has_too_new);
}
