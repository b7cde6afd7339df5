#include "mistakes.h"

#include "../suggestion.h"
#include "errors.h"

#include <string.h>

void refuse_command(const char *group, const char *word)
{
    struct suggestion meant = suggestion_for(word, strlen(word));

    for (const struct command *command = commands; command->name; command++)
        if (!group || strcmp(group, command->name) == 0) consider_word(&meant, group ? command->subcommand : command->name);
    if (group && meant.word) fail(CTL_ERROR, "%s has no command '%s'; did you mean '%s'?", group, word, meant.word);
    if (group) fail(CTL_ERROR, "%s has no command '%s'; 'etcdc ctl %s' lists them", group, word, group);
    consider_word(&meant, "help");
    if (meant.word) fail(CTL_ERROR, "unknown command '%s'; did you mean '%s'?", word, meant.word);
    fail(CTL_ERROR, "unknown command '%s'; 'etcdc ctl --help' lists them", word);
}

/* Returns the nearest of the command's own flags, or with `considers_global` of all that it takes. Returns NULL if none is near. */
static const char *nearest_flag(const struct command *command, bool considers_global, const char *name)
{
    struct suggestion meant = suggestion_for(name, strcspn(name, "="));

    for (enum flag flag = considers_global ? ENDPOINTS : FIRST_COMMAND_FLAG; flag < FLAG_COUNT; flag++)
        if (!command || takes_flag(command, flag)) consider_word(&meant, flag_descriptions[flag].name);
    return meant.word;
}

void refuse_unknown_flag(const struct command *command, const char *word)
{
    /* What follows the name may be a password. */
    int shown = word[1] == '-' ? (int)strcspn(word, "=") : 2;
    const char *meant = nearest_flag(command, true, word + strspn(word, "-"));

    if (meant) fail(CTL_ERROR, "unknown flag: %.*s; did you mean --%s?", shown, word, meant);
    fail(CTL_ERROR, "unknown flag: %.*s; put -- before an argument that begins with '-'", shown, word);
}

void refuse_foreign_flag(const struct command *command, enum flag flag)
{
    const char *space = *command->subcommand ? " " : "", *name = flag_descriptions[flag].name, *meant = nearest_flag(command, false, name);

    if (!meant) fail(CTL_ERROR, "%s%s%s has no flag --%s", command->name, space, command->subcommand, name);
    /* Before the command, --prefix is read as the switch of that name. */
    if (strcmp(meant, name) == 0) fail(CTL_ERROR, "--%s must come after %s", name, command->name);
    fail(CTL_ERROR, "%s%s%s has no flag --%s; did you mean --%s?", command->name, space, command->subcommand, name, meant);
}
