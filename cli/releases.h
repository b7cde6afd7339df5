/* Tells the checks of one survey whether a member runs etcd 3.6 or newer. A write over v2 crashes it, and so does /health at a
 * member that serves v2. The library cannot know that here, because each check has a client for one member. */
#ifndef ETCDC_RELEASES_H
#define ETCDC_RELEASES_H

#include <etcd_client.h>
#include <stdatomic.h>

struct releases {
    atomic_size_t unreported;
    atomic_bool has_too_new;
    etcd_context *wait; /* ends when there is nothing left to wait for */
};

/* `timeout_ms` is that of the survey, where 0 is no limit. */
void expect_releases(struct releases *releases, size_t members, int64_t timeout_ms);
void clear_releases(struct releases *releases);

/* `version` is NULL for a member that has not answered. */
void report_release(struct releases *releases, const etcd_server_version *version);

bool is_too_new_for_v2(const etcd_server_version *version);

/* Waits briefly for the members that have not answered. */
bool is_any_too_new_for_v2(struct releases *releases);

#endif
