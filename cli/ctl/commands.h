/* The table of commands. */
#ifndef ETCDC_CTL_COMMANDS_H
#define ETCDC_CTL_COMMANDS_H

#include "command_line.h"

/* Returns the exit code. The number of arguments and the flags have been checked. */
typedef int command_function(const struct command_line *line);

struct command {
    const char *name, *subcommand; /* "" = it has none */
    command_function *run;
    int least_arguments, most_arguments;
    const char *arguments, *help;
    enum flag flags[16]; /* up to NO_FLAG */
};

/* The last has no name. */
extern const struct command commands[];

/* Returns the command that the first arguments name, or NULL. */
const struct command *find_command(const struct command_line *line);

bool takes_flag(const struct command *command, enum flag flag);

/* Removes the command's name from the arguments. Exits unless the rest of the line suits the command. */
void accept_command(const struct command *command, struct command_line *line);

command_function ctl_get, ctl_put, ctl_del, ctl_compaction, ctl_txn, ctl_watch, ctl_lock, ctl_elect, ctl_version;
command_function ctl_history, ctl_export, ctl_import;
command_function ctl_lease_grant, ctl_lease_revoke, ctl_lease_timetolive, ctl_lease_list, ctl_lease_keep_alive;
command_function ctl_member_list, ctl_member_add, ctl_member_remove, ctl_member_update, ctl_member_promote, ctl_move_leader;
command_function ctl_endpoint_health, ctl_endpoint_status, ctl_endpoint_hashkv;
command_function ctl_alarm_list, ctl_alarm_disarm, ctl_defrag, ctl_snapshot_save;
command_function ctl_downgrade_validate, ctl_downgrade_enable, ctl_downgrade_cancel, ctl_make_mirror, ctl_completion;
command_function ctl_auth_enable, ctl_auth_disable, ctl_auth_status;
command_function ctl_user_add, ctl_user_delete, ctl_user_get, ctl_user_list, ctl_user_passwd, ctl_user_grant, ctl_user_revoke;
command_function ctl_role_add, ctl_role_delete, ctl_role_get, ctl_role_list, ctl_role_grant, ctl_role_revoke;

#endif
