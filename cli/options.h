/* Options from the command line and the environment. */
#ifndef ETCDC_OPTIONS_H
#define ETCDC_OPTIONS_H

#include <stdbool.h>
#include <stdint.h>

struct options {
    /* For every command. NULL = not given. */
    const char *endpoints, *ca_file, *certificate_file, *key_file, *key_password, *user, *v3_root, *protocol;
    const char *timeout_with_unit; /* for the library to read */
    int64_t timeout_ms;            /* 0 = none */
    bool is_user_from_variable, has_timeout, has_several_endpoints, json;
    int verbosity;

    /* For some commands only. */
    bool quorum, stale, value_only, recursive, tree, long_form, create, update, directory;
    const char *prev_value; /* NULL = no comparison */
    uint64_t prev_index;    /* 0 = no comparison */
    int64_t ttl_ms;         /* 0 = none */
    uint64_t after_index;   /* 0 = from now on */
    uint64_t count;         /* 0 = no limit */

    /* For migrate. NULL = not given. */
    struct {
        const char *endpoints, *ca_file, *certificate_file, *key_file, *key_password, *user, *v3_root;
    } to;
    bool renumber, dry_run, follow, verify, force, directory_ttls, no_markers;

    const char *command;
    char **arguments; /* the command's arguments */
    int argument_count;
    int literal_from; /* index of the first argument after "--" */
};

/* Fills `options`. Exits after --help and --version, and with EXIT_USAGE on a usage error. */
void read_options(struct options *options, int count, char **words);

/* Exits with EXIT_USAGE if a command-specific option was given that is not in `allowed`. Each name in `allowed` has a
 * space before and after it. */
void allow_only(const char *command, const char *allowed);

/* Prints a usage error to stderr and exits with EXIT_USAGE. */
_Noreturn void refuse_usage(const char *format, ...) __attribute__((format(printf, 1, 2)));

#endif
