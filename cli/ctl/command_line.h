/* Splits a command line into flags and arguments, and reads their values. Every function exits on a mistake. */
#ifndef ETCDC_CTL_COMMAND_LINE_H
#define ETCDC_CTL_COMMAND_LINE_H

#include "flags.h"

#include <etcd_client.h>
#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A word of a transaction can contain any byte. A NUL always follows it. */
struct word {
    char *text;
    size_t length;
};

struct command_line {
    const char *flags[FLAG_COUNT];        /* NULL = not given */
    char *joined_endpoints;               /* owned; set if --endpoints was repeated */
    bool is_variable[FIRST_COMMAND_FLAG]; /* whether the flag was taken from its variable */
    struct word *arguments;
    int count;
    int literal_count; /* how many of the arguments came after "--" */
};

/* The result points into `words`, which are reordered. */
struct command_line split_command_line(int count, struct word *words);

/* Takes the global flags that were not given from ETCDCTL_* variables. */
void read_environment(struct command_line *line);
void free_command_line(struct command_line *line);

/* Returns NULL if it is unset or empty. Refuses what an env file may have left around the value. */
const char *read_variable(const char *name);

/* Whether the flag is given and not empty. */
bool has_text(const struct command_line *line, enum flag flag);
bool has_global_flags(const struct command_line *line);
bool is_from_variable(const struct command_line *line, enum flag flag);
/* Returns "--NAME", or the variable that gave the value. It is valid until the next call. */
const char *flag_source(const struct command_line *line, enum flag flag);

/* Exits with the flag's name unless the setter that got its value has returned ETCD_OK. */
void accept_flag(const struct command_line *line, enum flag flag, etcd_status status);

/* Returns how many of the first words are known flags and their values. */
int leading_flags(int count, char **words);

bool is_on(const struct command_line *line, enum flag flag);
/* For a switch that is on by default. */
bool is_off(const struct command_line *line, enum flag flag);
int64_t flag_number(const struct command_line *line, enum flag flag, int64_t fallback);
/* Returns the index of the value in `choices`, which ends with NULL. Ignores case. The first is the default. */
int flag_choice(const struct command_line *line, enum flag flag, const char *const *choices);

/* `code` is the exit code for a text that is no number. */
int64_t parse_number(const char *text, int base, const char *what, int code);

#endif
