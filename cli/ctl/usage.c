#include "usage.h"

#include "errors.h"

#include <stdio.h>
#include <string.h>

static void print_help(int column, const char *help)
{
    enum { HELP_COLUMN = 42 };
    printf("%*s%s\n", column < HELP_COLUMN - 2 ? HELP_COLUMN - column : 2, "", help);
}

static void print_flag(enum flag flag)
{
    const struct flag_description *known = &flag_descriptions[flag];
    int column = known->letter ? printf("  -%c, ", known->letter) : printf("      ");
    print_help(column + printf("--%s %s", known->name, known->value ? known->value : ""), known->help);
}

static void print_command(const struct command *command)
{
    print_help(printf("  %s %s%s%s", command->name, command->subcommand, *command->subcommand ? " " : "", command->arguments), command->help);
}

void print_usage(const struct command *command, const char *group)
{
    puts("usage: etcdc ctl [FLAG...] COMMAND [ARGUMENT...]\n");
    if (command) {
        print_command(command);
        for (const enum flag *flag = command->flags; *flag != NO_FLAG; flag++) print_flag(*flag);
    } else {
        for (command = commands; command->name; command++)
            if (!group || strcmp(group, command->name) == 0) print_command(command);
    }
    puts("\nFlags of every command. Each has a variable, such as ETCDCTL_DIAL_TIMEOUT:");
    for (enum flag flag = ENDPOINTS; flag < FIRST_COMMAND_FLAG; flag++) print_flag(flag);
}

static void complete_flag(const struct command *command)
{
    for (enum flag flag = ENDPOINTS; flag < FIRST_COMMAND_FLAG; flag++) printf("--%s\n", flag_descriptions[flag].name);
    for (size_t i = 0; command && command->flags[i] != NO_FLAG; i++) printf("--%s\n", flag_descriptions[command->flags[i]].name);
}

void print_completions(int count, char **words)
{
    struct word names[2] = {{NULL, 0}, {NULL, 0}};
    struct command_line line = {.arguments = names};
    int next = 0, last = count - 1;

    for (; (next += leading_flags(last - next, words + next)) < last; next++)
        if (line.count < 2) names[line.count++] = (struct word){words[next], strlen(words[next])};
    if (next != last) return; /* it is the value of a flag */
    if (words[last][0] == '-') {
        complete_flag(find_command(&line));
        return;
    }
    for (const struct command *command = commands; command->name; command++) {
        if (line.count == 0 && (command == commands || strcmp(command[-1].name, command->name) != 0)) puts(command->name);
        if (line.count == 1 && *command->subcommand && strcmp(names[0].text, command->name) == 0) puts(command->subcommand);
    }
}

int ctl_version(const struct command_line *line)
{
    (void)line;
    printf("etcdc version: %s\nAPI version: 3.7\n", etcd_version());
    return CTL_OK;
}
