/* etcdc: a command-line etcd client. The commands are in separate files and use only the API of etcd_client.h. */
#include "commands.h"
#include "connection.h"
#include "ctl/ctl.h"
#include "failure.h"
#include "help.h"
#include "output.h"
#include "suggestion.h"

#include <limits.h>
#include <string.h>

static const struct command {
    const char *name;
    int (*run)(const struct options *options, etcd_client *client);
    int least_arguments, most_arguments;
    const char *arguments, *options;
} commands[] = {
    {"get", command_get, 1, 1, "KEY", " quorum stale print-value-only "},
    {"set", command_set, 2, 2, "KEY VALUE, or KEY -- VALUE if it begins with '-'", " ttl prev-value prev-index create update "},
    {"mk", command_mk, 1, 1, "DIRECTORY", " ttl "},
    {"rm", command_rm, 1, 1, "KEY", " dir recursive prev-value prev-index "},
    {"ls", command_ls, 0, 1, "[DIRECTORY]", " recursive tree long quorum stale "},
    {"watch", command_watch, 1, 1, "KEY", " recursive after count print-value-only "},
    {"members", command_members, 0, 0, "", " "},
    {"health", command_health, 0, 0, "", " "},
    {"migrate", command_migrate, 0, INT_MAX, "[PATH...]",
     " to to-cacert to-cert to-key to-key-password to-user to-v3-root renumber dry-run follow verify force directory-ttls no-markers "},
    {"version", command_version, 0, 0, "", " "},
};

static const struct command *find_command(const char *name)
{
    struct suggestion suggestion = suggestion_for(name, strlen(name));

    for (size_t i = 0; i < sizeof commands / sizeof commands[0]; i++) {
        if (strcmp(commands[i].name, name) == 0) return &commands[i];
        consider_word(&suggestion, commands[i].name);
    }
    consider_word(&suggestion, "ctl");
    consider_word(&suggestion, "help");
    if (suggestion.word) refuse_usage("there is no command '%s'\nDid you mean '%s'?", name, suggestion.word);
    refuse_usage("there is no command '%s'", name);
}

/* An unset variable must not mean the whole store. All arguments are paths, except the value of set. */
static void refuse_empty_paths(const struct options *options)
{
    int count = strcmp(options->command, "set") == 0 ? 1 : options->argument_count;

    for (int i = 0; i < count; i++)
        if (*options->arguments[i] == '\0') refuse_usage("%s: argument %d is empty; the root is /", options->command, i + 1);
}

/* "help ctl ..." is "ctl help ...". All other commands share one text. */
static int help(int count, char **words)
{
    return count > 2 && strcmp(words[2], "ctl") == 0 ? ctl_main(count, words, 2) : print_help();
}

int main(int count, char **words)
{
    struct options options;
    int ctl = ctl_position(count, words);

    if (ctl >= 0) return ctl_main(count, words, ctl);
    read_options(&options, count, words);
    if (strcmp(options.command, "help") == 0) return help(options.argument_count + 2, words);
    const struct command *command = find_command(options.command);
    if (options.argument_count < command->least_arguments || options.argument_count > command->most_arguments)
        refuse_usage("usage: etcdc %s%s%s", command->name, *command->arguments ? " " : "", command->arguments);
    allow_only(command->name, command->options);
    refuse_empty_paths(&options);

    etcd_client *client = connect_to_cluster(&options);
    int code = command->run(&options, client);
    disconnect(client);
    int output = flush_output();
    return code == EXIT_OK ? output : code;
}
