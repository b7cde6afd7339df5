#include "ctl.h"

#include "client.h"
#include "commands.h"
#include "compat.h"
#include "errors.h"
#include "format.h"
#include "mistakes.h"
#include "not_offered.h"
#include "usage.h"

#include <stdlib.h>
#include <string.h>

int ctl_position(int count, char **words)
{
    if (count == 0) return -1;
    const char *slash = strrchr(words[0], '/');
    if (strcmp(slash ? slash + 1 : words[0], "etcdctl") == 0) return 0;

    int position = 1 + leading_flags(count - 1, words + 1);
    return position < count && strcmp(words[position], "ctl") == 0 ? position : -1;
}

bool ctl_has_command(const char *word)
{
    for (const struct command *command = commands; command->name; command++)
        if (strcmp(command->name, word) == 0) return true;
    return false;
}

static int run_command(const struct command *command, struct command_line *line, bool is_named_etcdctl)
{
    const char *api = read_variable("ETCDCTL_API");

    /* On etcd 3.4 and 3.5, such a script means another store. */
    if (api && strcmp(api, "2") == 0) fail(CTL_ERROR, "ETCDCTL_API is 2, but these are the commands of v3; see 'etcdc --help' for v2");
    accept_command(command, line);
    read_environment(line);
    choose_format(line);
    choose_compat(line, is_named_etcdctl);
    /* Refused before the command, so that nothing is changed without being reported. */
    if (output.format == TABLE && command->run != ctl_member_list && command->run != ctl_history && strcmp(command->name, "endpoint") != 0)
        fail(CTL_BAD_FEATURE, "only history, 'member list' and the endpoint commands have -w table");
    if (output.format == PROTOBUF && strcmp(command->name, "endpoint") == 0)
        fail(CTL_BAD_FEATURE, "the endpoint commands have no -w protobuf");
    /* The library would refuse it too, but scripts know these words of etcd. */
    bool takes_name = strcmp(command->name, "user") == 0 || strcmp(command->name, "role") == 0;
    if (takes_name && line->count > 0 && line->arguments[0].length == 0) fail(CTL_ERROR, "etcdserver: %s name is empty", command->name);
    configure_client(line);
    int code = command->run(line);
    close_client();
    return code;
}

static int run_line(struct command_line *line, bool is_named_etcdctl)
{
    bool wants_help = line->count > 0 && strcmp(line->arguments[0].text, "help") == 0;

    line->arguments += wants_help;
    line->count -= wants_help;
    const struct command *command = find_command(line);
    const char *group = line->count > 0 ? line->arguments[0].text : NULL;

    if (command && !wants_help && !is_on(line, HELP)) return run_command(command, line, is_named_etcdctl);
    if (!command && group && !ctl_has_command(group)) refuse_command(NULL, group);
    if (!command && line->count > 1) refuse_command(group, line->arguments[1].text);
    print_usage(command, group);
    return CTL_OK;
}

int ctl_main(int count, char **words, int position)
{
    if (position + 1 < count && strcmp(words[position + 1], "__complete") == 0) {
        print_completions(count - position - 2, words + position + 2);
        return CTL_OK;
    }

    struct word *own = allocated(calloc((size_t)count, sizeof *own));
    int own_count = 0;
    for (int i = 1; i < count; i++)
        if (i != position) own[own_count++] = (struct word){words[i], strlen(words[i])};

    leave_if_not_offered(own_count, own);
    struct command_line line = split_command_line(own_count, own);
    int code = run_line(&line, position == 0);
    free_command_line(&line);
    free(own);
    flush_or_fail();
    return code;
}
