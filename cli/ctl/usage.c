#include "usage.h"

#include "errors.h"

#include <stdio.h>
#include <string.h>
#include <unistd.h>

/* What the help of a command says after its flags. */
static const struct {
    command_function *run;
    const char *text;
} details[] = {
    {ctl_txn,
     "The input has three lists: the comparisons, the commands to run if all of them\n"
     "hold, and the commands to run otherwise. An empty line ends each list, even an\n"
     "empty one. A file may end after its last command, but a pipe may not.\n"
     "\n"
     "    value(\"state\") = \"old\"\n"
     "    version(\"lock\") = \"0\"\n"
     "\n"
     "    put state \"brand new\"\n"
     "    del cache/ --prefix\n"
     "\n"
     "    get state\n"
     "\n"
     "A comparison takes value, version, create, mod or lease, and =, !=, < or >.\n"
     "Its key and its operand are in quotes. A missing key has the version 0.\n"
     "The commands are get, put and del, with their flags. Within double quotes,\n"
     "you can write escapes such as \\n and \\xff.\n"},
    {ctl_history,
     "The list goes back to the key's creation or to the compaction, and says which.\n"
     "With --rev it begins at that revision, where a deleted key can still be found.\n"},
    {ctl_export,
     "Each line is an object such as {\"key\":\"a\",\"value\":\"b\"}. Bytes that are not text\n"
     "are in \"keyBase64\" or \"valueBase64\". The PREFIX \"\" means all keys.\n"},
    {ctl_import,
     "The input is the output of 'export' or of 'get -w json'. A file is checked\n"
     "before anything is written, but a pipe is not. Existing keys are overwritten.\n"
     "Leases are not copied, so a key that had one needs one of the last two flags.\n"},
};

/* Wraps the text in the right part of the screen. `column` is how much of the line has been printed. */
static void print_help(int column, const char *help)
{
    enum { HELP_COLUMN = 34, HELP_WIDTH = 80 - HELP_COLUMN };

    if (column > HELP_COLUMN - 2) {
        putchar('\n');
        column = 0;
    }
    for (; *help != '\0'; column = 0) {
        int length = (int)strlen(help);
        for (int i = 1, whole = length; whole > HELP_WIDTH && i <= HELP_WIDTH; i++)
            if (help[i] == ' ') length = i;
        printf("%*s%.*s\n", HELP_COLUMN - column, "", length, help);
        help += length + (help[length] == ' ');
    }
}

static void print_flag(enum flag flag)
{
    const struct flag_description *known = &flag_descriptions[flag];
    int column = known->letter ? printf("  -%c, ", known->letter) : printf("      ");
    print_help(column + printf("--%s%s%s", known->name, known->value ? " " : "", known->value ? known->value : ""), known->help);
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
        for (size_t i = 0; i < sizeof details / sizeof details[0]; i++)
            if (details[i].run == command->run) printf("\n%s", details[i].text);
    } else {
        for (command = commands; command->name; command++)
            if (!group || strcmp(group, command->name) == 0) print_command(command);
    }
    /* The long list would push what was asked for off the screen. */
    if (group && isatty(STDOUT_FILENO)) {
        puts("\n'etcdc ctl --help' lists the flags that every command takes.");
        return;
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
