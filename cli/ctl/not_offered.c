#define _POSIX_C_SOURCE 200809L

#include "not_offered.h"

#include "ctl.h"
#include "errors.h"
#include "text.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const struct missing_command {
    const char *name, *next; /* `next` is its subcommand or flag; "" = any */
    const char *advice;      /* NULL = etcdutl has the command */
} missing[] = {
    {"snapshot", "restore", NULL},
    {"snapshot", "status", NULL},
    {"defrag", "--data-dir", NULL},
    {"check", "", "'check' is not offered: run it with etcd's own etcdctl"},
    {"diagnosis", "", "'diagnosis' is not offered: run it with etcd's own etcdctl, or see 'endpoint status --cluster'"},
};

enum { MISSING_COUNT = sizeof missing / sizeof missing[0] };

static const struct missing_command *find_missing(const char *name, const char *word)
{
    for (size_t i = 0; i < MISSING_COUNT; i++) {
        size_t length = strlen(missing[i].next);
        bool is_next = length == 0 || (starts_with(word, missing[i].next) && (word[length] == '\0' || word[length] == '='));
        if (is_next && strcmp(missing[i].name, name) == 0) return &missing[i];
    }
    return NULL;
}

/* Without a version to follow, the command fails, and a script that relies on that may run etcdutl itself. */
static bool follows_etcdctl(int count, const struct word *words)
{
    const char *version = read_variable("ETCDCTL_COMPAT");

    for (int i = 0; i < count && strcmp(words[i].text, "--") != 0; i++) {
        const char *value = NULL;
        if (find_flag(words[i].text, &value) == COMPAT) version = value || i + 1 == count ? value : words[i + 1].text;
    }
    return version && starts_with(version, "3.");
}

/* etcdutl refuses the flags of a connection, which scripts put on every line. */
static char **etcdutl_arguments(int count, const struct word *words)
{
    char **arguments = allocated(calloc((size_t)count + 2, sizeof *arguments)), **end = arguments;
    bool is_literal = false;

    *end++ = "etcdutl";
    for (int i = 0; i < count; i++) {
        const char *value = NULL;
        is_literal |= strcmp(words[i].text, "--") == 0;
        enum flag flag = is_literal ? NO_FLAG : find_flag(words[i].text, &value);
        if (flag == NO_FLAG || flag == WRITE_OUT || flag == HELP || flag >= FIRST_COMMAND_FLAG) *end++ = words[i].text;
        else i += !value && flag_descriptions[flag].value;
    }
    return arguments;
}

static _Noreturn void leave(const struct missing_command *command, int count, const struct word *words)
{
    if (command->advice) fail(CTL_ERROR, "%s", command->advice);
    if (!follows_etcdctl(count, words))
        fail(CTL_ERROR, "'%s %s' works on etcd's files: run 'etcdutl %s %s', which comes with etcd, or set ETCDCTL_COMPAT to have it run",
             command->name, command->next, command->name, command->next);
    execvp("etcdutl", etcdutl_arguments(count, words));
    fail(CTL_ERROR, "'%s %s' works on etcd's files, and needs 'etcdutl %s %s', which comes with etcd; cannot run etcdutl from PATH: %s",
         command->name, command->next, command->name, command->next, strerror(errno));
}

/* The flags of these commands are unknown here, so a word that is no command may be the value of one, and is passed over. */
void leave_if_not_offered(int count, const struct word *words)
{
    const char *name = NULL;
    bool may_be_value = false;

    for (int i = 0; i < count && strcmp(words[i].text, "--") != 0; i++) {
        const char *word = words[i].text, *value = NULL;
        enum flag flag = find_flag(word, &value);
        if (flag != NO_FLAG) {
            i += !value && flag_descriptions[flag].value;
            may_be_value = false;
            continue;
        }
        const struct missing_command *command = find_missing(name ? name : word, name ? word : "");
        if (command) leave(command, count, words);
        if (!name && ctl_has_command(word)) name = word;
        else if (word[0] != '-' && !may_be_value) return;
        may_be_value = word[0] == '-' && !strchr(word, '=');
    }
}
