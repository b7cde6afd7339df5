/* What migrate prints: a line for each path that needs attention, and a summary with advice. */
#ifndef ETCDC_MIGRATE_REPORT_H
#define ETCDC_MIGRATE_REPORT_H

#include "../options.h"
#include "path_map.h"

enum finding {
    FOUND_NOTHING,
    FOUND_COPIED,
    FOUND_DELETED,
    FOUND_SAME,
    FOUND_KEPT,
    FOUND_NEWER,
    FOUND_CONFLICT,
    FOUND_WOULD_EXPIRE,
    FOUND_BUSY,
    FOUND_LAPSED,
    FOUND_QUEUE,
    FOUND_RENUMBERED,
    FOUND_NUMBERED,
    FOUND_TOO_DEEP,
    FOUND_TOO_LARGE,
    FOUND_NUL,
    FOUND_NOT_UTF_8,
    FOUND_DIRECTORY_TTL,
    FOUND_NESTED_TTL,
    FOUND_LONGER_TTL,
    FOUND_TOO_MANY_KEYS,
    FOUND_TTL_LEFT_OUT,
    FOUND_EMPTY,
    FOUND_USER,
    FOUND_ROLE,
    FOUND_NO_SOURCE,
    FOUND_NOWHERE,
    FOUND_ONLY_V2,
    FOUND_ONLY_V3,
    FOUND_OTHER_VALUE,
    FOUND_OTHER_TTL,
    FOUND_OTHER_ORDER,
    FINDING_KINDS
};

struct report {
    const struct options *options;
    uint64_t counts[FINDING_KINDS];
    uint64_t bytes;        /* --dry-run: what the writes would take of the quota */
    struct path_map named; /* a bit for each finding that a path has had */
};

/* A finding that needs attention counts only once for each path. */
void report_finding(struct report *report, enum finding finding, const char *path);

/* Prints text that is no finding. It may have several lines. */
void report_note(const struct report *report, const char *text);

/* These return the exit code that the findings call for. The summary has the advice and the counts. */
int report_advice(const struct report *report);
int report_summary(const struct report *report);

/* Forgets all findings, and frees their memory. */
void report_reset(struct report *report);

#endif
