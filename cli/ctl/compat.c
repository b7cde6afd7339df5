#define _POSIX_C_SOURCE 200809L

#include "compat.h"

#include "format.h"

#include <stdio.h>
#include <sys/stat.h>
#include <unistd.h>

static const char *const versions[] = {"none", "3.4", "3.5", "3.6", "3.7", NULL};
static enum version { NO_VERSION, VERSION_3_4, VERSION_3_5, VERSION_3_6, VERSION_3_7 } version;
static bool is_undecided;
static bool has_timeout;

void choose_compat(const struct command_line *line, bool is_named_etcdctl)
{
    version = (enum version)flag_choice(line, COMPAT, versions);
    is_undecided = is_named_etcdctl && !line->flags[COMPAT];
    has_timeout = line->flags[COMMAND_TIMEOUT] != NULL;
}

/* After 2>&1, a script would take a warning for the result. */
static bool is_stderr_in_output(void)
{
    struct stat out;
    struct stat err;

    if (isatty(STDERR_FILENO) || fstat(STDOUT_FILENO, &out) != 0 || fstat(STDERR_FILENO, &err) != 0) return false;
    return out.st_dev == err.st_dev && out.st_ino == err.st_ino;
}

static void warn_if_undecided(const char *difference)
{
    if (!is_undecided || is_stderr_in_output()) return;
    fprintf(stderr, "Warning: %s; set ETCDCTL_COMPAT to the version of etcdctl that the script expects, or to none\n", difference);
}

bool waits_for_etcd(void)
{
    return version != NO_VERSION;
}

bool refuses_sorted_streams(void)
{
    return version != NO_VERSION;
}

void warn_of_unused_timeout(void)
{
    if (has_timeout) warn_if_undecided("unlike etcdctl, this program has not used the timeout to wait for etcd");
    has_timeout = false; /* once is enough, however many endpoints fail */
}

bool decide_on_program_stdin(void)
{
    struct stat input;

    /* Only a pipe or a file has lines that the program could take from a loop around it. */
    if (fstat(STDIN_FILENO, &input) == 0 && (S_ISFIFO(input.st_mode) || S_ISREG(input.st_mode)))
        warn_if_undecided("the program can read stdin, which it cannot under etcdctl");
    return version == NO_VERSION;
}

bool decide_on_old_status_columns(void)
{
    if (output.format == SIMPLE && !isatty(STDOUT_FILENO))
        warn_if_undecided("'is leader' is field 9, as in etcdctl 3.6 and 3.7, and not field 5, as in 3.4 and 3.5");
    return version == VERSION_3_4 || version == VERSION_3_5;
}
