/* Refuses unknown commands and flags, and suggests what was probably meant. */
#ifndef ETCDC_CTL_MISTAKES_H
#define ETCDC_CTL_MISTAKES_H

#include "commands.h"

/* `group` is the command whose subcommand `word` should be, or NULL. */
_Noreturn void refuse_command(const char *group, const char *word);

/* `command` is NULL if the flag comes before it. */
_Noreturn void refuse_unknown_flag(const struct command *command, const char *word);

/* For a flag that only other commands have. */
_Noreturn void refuse_foreign_flag(const struct command *command, enum flag flag);

#endif
