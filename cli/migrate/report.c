#define _POSIX_C_SOURCE 200809L

#include "report.h"

#include "../failure.h"
#include "../output.h"
#include "../progress.h"

#include <inttypes.h>
#include <string.h>
#include <unistd.h>

enum { MAX_LINES_ON_TERMINAL = 10 };

static const struct {
    const char *label;
    int exit_code;
    const char *advice;
} kinds[FINDING_KINDS] = {
    [FOUND_COPIED] = {"copy", EXIT_OK, NULL},
    [FOUND_DELETED] = {"delete", EXIT_OK, NULL},
    [FOUND_SAME] = {"same", EXIT_OK, NULL},
    [FOUND_KEPT] = {"kept", EXIT_OK,
                    "The path was deleted over v2 as a whole, or has expired there. Its copies stay\n"
                    "for as long as their TTL lasts, if they have one, because programs may have\n"
                    "switched to them. If none has, delete them over v3, or with --force.\n"
                    "--verify counts them as differences, so give it only the other paths."},
    [FOUND_NEWER] = {"newer over v3", EXIT_OK,
                     "The copy was changed or deleted over v3, and is left so.\n"
                     "--force restores the state of the source, as is needed after a rehearsal whose\n"
                     "copies were deleted."},
    [FOUND_CONFLICT] = {"conflict", EXIT_COMPARE_FAILED,
                        "Not copied, because somebody else has written there over v3.\n"
                        "Make both sides equal, or overwrite the destination with --force."},
    [FOUND_WOULD_EXPIRE] = {"would expire", EXIT_COMPARE_FAILED,
                            "A directory has a TTL over v3 that this run does not renew, so nothing new is\n"
                            "copied into it. If migrate has put that TTL, give --directory-ttls and a path\n"
                            "that includes the directory. Otherwise remove the TTL, or give --force."},
    [FOUND_BUSY] = {"busy over v3", EXIT_COMPARE_FAILED,
                    "The directory's TTL was not changed, because others keep writing there over v3.\n"
                    "Unless they refresh it, stop them and run the same command again."},
    [FOUND_LAPSED] = {"expired early", EXIT_COMPARE_FAILED,
                      "The copy of the directory has expired before its source, so keys may be missing.\n"
                      "Unless all keys are compared again now, run the command again, or with --follow."},
    [FOUND_QUEUE] = {"in-order keys", EXIT_REFUSED,
                     "Over v3 an in-order name comes from the revision, which is usually below\n"
                     "v2's index, so later entries would sort first. --renumber gives the entries\n"
                     "new names in the same order. Without it, no copy begins."},
    [FOUND_RENUMBERED] = {"renumber", EXIT_OK, "The entries have other names over v3, in the same order."},
    [FOUND_NUMBERED] = {"numbered names", EXIT_OK,
                        "Some names look like in-order ones, but are of directories or were set by a\n"
                        "program, so they stay. In-order keys added over v3 may sort before them."},
    [FOUND_TOO_DEEP] = {"too deep", EXIT_REFUSED,
                        "Not copied, with all below it. migrate copies at most 42 levels, or fewer\n"
                        "if etcd's --max-txn-ops is below 128. Move it up."},
    [FOUND_TOO_LARGE] = {"too large", EXIT_REFUSED, "Not copied, unless you raise etcd's --max-request-bytes (1.5 MiB by default)."},
    [FOUND_NUL] = {"NUL in a name", EXIT_REFUSED, "Not copied, because the keys API cannot address it. The name is shown up to\nthe NUL. Rename it."},
    [FOUND_NOT_UTF_8] = {"not UTF-8", EXIT_REFUSED,
                         "Not copied, because v2 does not tell such bytes. Set the value again as UTF-8,\n"
                         "or delete the key."},
    [FOUND_DIRECTORY_TTL] = {"directory TTL", EXIT_REFUSED,
                             "The copy would never expire. Give --directory-ttls and a path that includes\n"
                             "the directory, or remove its TTL over v2. Otherwise no copy begins."},
    [FOUND_NESTED_TTL] = {"nested TTL", EXIT_REFUSED,
                          "Over v3 a directory cannot have a TTL inside or around another that has one, so\n"
                          "this one gets none. Give the TTL to the keys in it."},
    [FOUND_LONGER_TTL] = {"longer TTL", EXIT_REFUSED,
                          "Over v3 a key's TTL must fit into that of its directory. So the copy has none\n"
                          "of its own, and expires with the directory, unless a program gives it one."},
    [FOUND_TOO_MANY_KEYS] = {"too many keys", EXIT_REFUSED,
                             "Over v3 a directory's TTL needs one transaction, of at most 1000 keys, so this\n"
                             "one never expires. Give the TTL to the keys in it, or to smaller directories."},
    [FOUND_TTL_LEFT_OUT] = {"TTL left out", EXIT_REFUSED,
                            "The directory has copies that were kept, or made without --directory-ttls, or\n"
                            "keys that were written over v3. So it gets no TTL, or keeps its longer one.\n"
                            "If those may expire, let a program give it the TTL over v3."},
    [FOUND_EMPTY] = {"empty directory", EXIT_OK, "Not copied, because without a marker a directory exists only through its keys."},
    [FOUND_USER] = {"user", EXIT_OK, "Not copied. Create it over v3 with etcdc ctl user add."},
    [FOUND_ROLE] = {"role", EXIT_OK, "Not copied. Create it over v3 with etcdc ctl role add."},
    [FOUND_NO_SOURCE] = {"not found", EXIT_OK, "The v2 store has no such path."},
    [FOUND_NOWHERE] = {"on neither side", EXIT_COMPARE_FAILED, "Nothing was compared there. Check the spelling of the path."},
    [FOUND_ONLY_V2] = {"only over v2", EXIT_COMPARE_FAILED, NULL},
    [FOUND_ONLY_V3] = {"only over v3", EXIT_COMPARE_FAILED, NULL},
    [FOUND_OTHER_VALUE] = {"other value", EXIT_COMPARE_FAILED, NULL},
    [FOUND_OTHER_TTL] = {"TTL on one side", EXIT_COMPARE_FAILED, NULL},
    [FOUND_OTHER_ORDER] = {"out of order", EXIT_COMPARE_FAILED, NULL},
};

static void print_finding(const struct report *report, enum finding finding, const char *path)
{
    uint64_t count = report->counts[finding];
    bool is_cut = count > MAX_LINES_ON_TERMINAL && report->options->verbosity == 0 && isatty(STDOUT_FILENO);

    if (report->options->json) {
        progress_clear();
        printf("{\"finding\":\"%s\",", kinds[finding].label);
        json_bytes(stdout, "name", path, strlen(path));
        puts("}");
    } else if (!is_cut || count == MAX_LINES_ON_TERMINAL + 1) {
        progress_clear();
        printf("%s%-16s%s", colour(stdout, kinds[finding].exit_code == EXIT_OK ? PLAIN : RED), kinds[finding].label, colour(stdout, PLAIN));
        escaped_text(stdout, is_cut ? "... (-v shows all)" : path);
        putchar('\n');
    }
    fflush(stdout);
}

void report_finding(struct report *report, enum finding finding, const char *path)
{
    bool needs_attention = finding > FOUND_SAME;

    if (needs_attention) {
        uint64_t named = path_map_get(&report->named, path), bit = UINT64_C(1) << finding;
        if (named & bit) return;
        path_map_set(&report->named, path, named | bit);
    }
    report->counts[finding]++;
    if (needs_attention || (report->options->verbosity > 0 && (finding == FOUND_COPIED || finding == FOUND_DELETED)))
        print_finding(report, finding, path);
}

void report_note(const struct report *report, const char *text)
{
    progress_clear();
    if (report->options->json) {
        fputs("{\"note\":", stdout);
        json_text(stdout, text);
        puts("}");
    } else {
        puts(text);
    }
    fflush(stdout);
}

static void print_advice(const struct report *report, int finding)
{
    if (report->options->json) {
        printf("{\"about\":\"%s\",\"count\":%" PRIu64 ",\"advice\":", kinds[finding].label, report->counts[finding]);
        json_text(stdout, kinds[finding].advice);
        puts("}");
        return;
    }
    printf("%s (%" PRIu64 "):\n  ", kinds[finding].label, report->counts[finding]);
    for (const char *next = kinds[finding].advice; *next; next++) {
        putchar(*next);
        if (*next == '\n') fputs("  ", stdout);
    }
    putchar('\n');
}

int report_advice(const struct report *report)
{
    int code = EXIT_OK;

    progress_end();
    for (int i = 0; i < FINDING_KINDS; i++) {
        if (report->counts[i] == 0) continue;
        if (kinds[i].exit_code > code) code = kinds[i].exit_code;
        if (!kinds[i].advice) continue;
        if (!report->options->json) putchar('\n');
        print_advice(report, i);
    }
    if (!report->options->json && report->named.count > 0) putchar('\n');
    return report->options->verify && code != EXIT_OK ? EXIT_COMPARE_FAILED : code;
}

static void print_json_summary(const struct report *report, uint64_t problems)
{
    const uint64_t *counts = report->counts;

    printf("{\"copied\":%" PRIu64 ",\"deleted\":%" PRIu64 ",\"same\":%" PRIu64, counts[FOUND_COPIED], counts[FOUND_DELETED], counts[FOUND_SAME]);
    printf(",\"problems\":%" PRIu64 ",\"dryRun\":%s", problems, report->options->dry_run ? "true" : "false");
    printf(",\"newer\":%" PRIu64, counts[FOUND_NEWER]);
    if (report->options->dry_run) printf(",\"bytes\":%" PRIu64, report->bytes);
    puts("}");
}

static void print_copy_summary(const struct report *report, uint64_t problems)
{
    const uint64_t *counts = report->counts;
    bool is_dry = report->options->dry_run;

    printf("Keys and directories: %" PRIu64 " %s, ", counts[FOUND_COPIED], is_dry ? "to copy" : "copied");
    printf("%" PRIu64 " %s, ", counts[FOUND_DELETED], is_dry ? "to delete" : "deleted");
    printf("%" PRIu64 " the same, %" PRIu64 " refused.\n", counts[FOUND_SAME], problems);
    if (counts[FOUND_NEWER] > 0) printf("Left as they are, because they are newer over v3: %" PRIu64 ".\n", counts[FOUND_NEWER]);
    if (report->bytes > 0) printf("The copy needs about %" PRIu64 " bytes of etcd's --quota-backend-bytes.\n", report->bytes);
}

int report_summary(const struct report *report)
{
    uint64_t problems = 0;
    int code = report_advice(report);

    for (int i = 0; i < FINDING_KINDS; i++)
        if (kinds[i].exit_code != EXIT_OK) problems += report->counts[i];
    if (report->options->json)
        print_json_summary(report, problems);
    else if (report->options->verify)
        printf("Keys and directories: %" PRIu64 " the same, %" PRIu64 " different.\n", report->counts[FOUND_SAME], problems);
    else
        print_copy_summary(report, problems);
    fflush(stdout);
    return code;
}

void report_reset(struct report *report)
{
    memset(report->counts, 0, sizeof report->counts);
    report->bytes = 0;
    path_map_free(&report->named);
}
