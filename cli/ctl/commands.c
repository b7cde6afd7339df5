#include "commands.h"

#include "errors.h"
#include "mistakes.h"

#include <limits.h>
#include <string.h>

const struct command commands[] = {
    {"get", "", ctl_get, 1, 2, "KEY [RANGE_END]", "print keys and values",
     {PREFIX, FROM_KEY, REV, LIMIT, SORT_BY, ORDER, CONSISTENCY, KEYS_ONLY, COUNT_ONLY, VALUE_ONLY, MIN_CREATE_REV, MAX_CREATE_REV,
      MIN_MOD_REV, MAX_MOD_REV, STREAM}},
    {"put", "", ctl_put, 1, 2, "KEY [VALUE]", "set a key; without VALUE, to stdin", {LEASE, PREV_KV, IGNORE_VALUE, IGNORE_LEASE}},
    {"del", "", ctl_del, 1, 2, "KEY [RANGE_END]", "delete keys", {PREFIX, FROM_KEY, RANGE, PREV_KV}},
    {"txn", "", ctl_txn, 0, 0, "", "run a transaction from stdin", {INTERACTIVE}},
    {"watch", "", ctl_watch, 0, INT_MAX, "KEY [RANGE_END] [-- PROGRAM...]", "print changes",
     {PREFIX, REV, PREV_KV, PROGRESS_NOTIFY, INTERACTIVE}},
    {"history", "", ctl_history, 1, 1, "KEY", "print a key's versions, newest first", {LIMIT, REV}},
    {"export", "", ctl_export, 1, 1, "PREFIX", "print keys at one revision, as lines of JSON", {REV}},
    {"import", "", ctl_import, 0, 1, "[FILE]", "write the keys of an export; without FILE, from stdin",
     {SOURCE_PREFIX, DEST_PREFIX, NO_DEST_PREFIX, SKIP_LEASED, KEEP_LEASED}},
    {"compaction", "", ctl_compaction, 1, 1, "REVISION", "discard the history before a revision", {PHYSICAL}},
    {"lease", "grant", ctl_lease_grant, 1, 1, "SECONDS", "create a lease", {NO_FLAG}},
    {"lease", "revoke", ctl_lease_revoke, 1, 1, "ID", "end a lease and delete its keys", {NO_FLAG}},
    {"lease", "timetolive", ctl_lease_timetolive, 1, 1, "ID", "print what is left of a lease", {KEYS}},
    {"lease", "list", ctl_lease_list, 0, 0, "", "list the leases", {NO_FLAG}},
    {"lease", "keep-alive", ctl_lease_keep_alive, 1, 1, "ID", "renew a lease until a signal", {ONCE}},
    {"lock", "", ctl_lock, 1, INT_MAX, "NAME [-- PROGRAM...]", "hold a lock while PROGRAM runs, or until a signal", {TTL, SHARED}},
    {"elect", "", ctl_elect, 1, 2, "NAME [VALUE]", "become the leader until a signal", {LISTEN}},
    {"member", "list", ctl_member_list, 0, 0, "", "list the members", {CONSISTENCY}},
    {"member", "add", ctl_member_add, 1, 1, "NAME", "add a member", {PEER_URLS, LEARNER}},
    {"member", "remove", ctl_member_remove, 1, 1, "ID", "remove a member", {NO_FLAG}},
    {"member", "update", ctl_member_update, 1, 1, "ID", "change a member's peer URLs", {PEER_URLS}},
    {"member", "promote", ctl_member_promote, 1, 1, "ID", "give a learner a vote", {NO_FLAG}},
    {"move-leader", "", ctl_move_leader, 1, 1, "ID", "make a member the leader", {NO_FLAG}},
    {"endpoint", "health", ctl_endpoint_health, 0, 0, "", "check each endpoint for a quorum and alarms", {CLUSTER}},
    {"endpoint", "status", ctl_endpoint_status, 0, 0, "", "print each endpoint's version, size and Raft state", {CLUSTER}},
    {"endpoint", "hashkv", ctl_endpoint_hashkv, 0, 0, "", "print the hash of each endpoint's history", {CLUSTER, REV}},
    {"alarm", "list", ctl_alarm_list, 0, 0, "", "list the alarms", {NO_FLAG}},
    {"alarm", "disarm", ctl_alarm_disarm, 0, 0, "", "clear all alarms", {NO_FLAG}},
    {"defrag", "", ctl_defrag, 0, 0, "", "shrink each endpoint's database", {CLUSTER}},
    {"snapshot", "save", ctl_snapshot_save, 1, 1, "FILE", "save one endpoint's database", {NO_FLAG}},
    {"downgrade", "validate", ctl_downgrade_validate, 1, 1, "VERSION", "check that the cluster can go back to a version", {NO_FLAG}},
    {"downgrade", "enable", ctl_downgrade_enable, 1, 1, "VERSION", "prepare the cluster for that version", {NO_FLAG}},
    {"downgrade", "cancel", ctl_downgrade_cancel, 0, 0, "", "cancel a downgrade", {NO_FLAG}},
    {"make-mirror", "", ctl_make_mirror, 1, 1, "DESTINATION", "copy keys to another cluster, and keep them current",
     {SOURCE_PREFIX, REV, MAX_TXN_OPS, DEST_PREFIX, NO_DEST_PREFIX, DEST_CACERT, DEST_CERT, DEST_KEY, DEST_INSECURE_TRANSPORT, DEST_USER,
      DEST_PASSWORD}},
    {"auth", "enable", ctl_auth_enable, 0, 0, "", "require a login", {NO_FLAG}},
    {"auth", "disable", ctl_auth_disable, 0, 0, "", "stop requiring a login", {NO_FLAG}},
    {"auth", "status", ctl_auth_status, 0, 0, "", "print whether a login is required", {NO_FLAG}},
    {"user", "add", ctl_user_add, 1, 1, "USER[:PASSWORD]", "add a user", {INTERACTIVE, NEW_USER_PASSWORD, NO_PASSWORD}},
    {"user", "delete", ctl_user_delete, 1, 1, "USER", "delete a user", {NO_FLAG}},
    {"user", "get", ctl_user_get, 1, 1, "USER", "print a user's roles", {DETAIL}},
    {"user", "list", ctl_user_list, 0, 0, "", "list the users", {NO_FLAG}},
    {"user", "passwd", ctl_user_passwd, 1, 1, "USER", "change a password", {INTERACTIVE}},
    {"user", "grant-role", ctl_user_grant, 2, 2, "USER ROLE", "give a user a role", {NO_FLAG}},
    {"user", "revoke-role", ctl_user_revoke, 2, 2, "USER ROLE", "take a role from a user", {NO_FLAG}},
    {"role", "add", ctl_role_add, 1, 1, "ROLE", "add a role", {NO_FLAG}},
    {"role", "delete", ctl_role_delete, 1, 1, "ROLE", "delete a role", {NO_FLAG}},
    {"role", "get", ctl_role_get, 1, 1, "ROLE", "print a role's permissions", {NO_FLAG}},
    {"role", "list", ctl_role_list, 0, 0, "", "list the roles", {NO_FLAG}},
    {"role", "grant-permission", ctl_role_grant, 3, 4, "ROLE read|write|readwrite KEY [RANGE_END]", "permit keys", {PREFIX, FROM_KEY}},
    {"role", "revoke-permission", ctl_role_revoke, 2, 3, "ROLE KEY [RANGE_END]", "take a permission back", {PREFIX, FROM_KEY}},
    {"completion", "", ctl_completion, 1, 1, "bash|zsh|fish", "print a script that completes the command etcdctl", {NO_FLAG}},
    {"version", "", ctl_version, 0, 0, "", "print the version of this program", {NO_FLAG}},
    {.name = NULL},
};

/* Finds a name, or a subcommand of `group`. Like etcdctl, it accepts an unambiguous beginning, such as "compact". */
static const struct command *find_word(const char *group, const struct word *word)
{
    const struct command *found = NULL;
    bool is_ambiguous = false;

    for (const struct command *command = commands; command->name && word->length > 0; command++) {
        const char *name = group ? command->subcommand : command->name;
        if ((group && strcmp(group, command->name) != 0) || strncmp(name, word->text, word->length) != 0) continue;
        if (strlen(name) == word->length) return command;
        is_ambiguous |= found && (group || strcmp(found->name, name) != 0);
        found = command;
    }
    return is_ambiguous ? NULL : found;
}

const struct command *find_command(const struct command_line *line)
{
    const struct command *command = line->count > 0 ? find_word(NULL, &line->arguments[0]) : NULL;
    if (!command || *command->subcommand == '\0') return command;
    return line->count > 1 ? find_word(command->name, &line->arguments[1]) : NULL;
}

bool takes_flag(const struct command *command, enum flag flag)
{
    for (const enum flag *known = command->flags; *known != NO_FLAG; known++)
        if (*known == flag) return true;
    return flag < FIRST_COMMAND_FLAG;
}

void accept_command(const struct command *command, struct command_line *line)
{
    int name_length = *command->subcommand ? 2 : 1;
    const char *space = *command->subcommand ? " " : "";

    line->arguments += name_length;
    line->count -= name_length;
    if (line->literal_count > line->count) line->literal_count = line->count;
    for (enum flag flag = FIRST_COMMAND_FLAG; flag < FLAG_COUNT; flag++)
        if (line->flags[flag] && !takes_flag(command, flag)) refuse_foreign_flag(command, flag);
    if (line->count < command->least_arguments || line->count > command->most_arguments)
        fail(CTL_BAD_ARGUMENTS, "%s%s%s takes %s", command->name, space, command->subcommand,
             *command->arguments ? command->arguments : "no arguments");
}
