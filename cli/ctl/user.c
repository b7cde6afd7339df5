/* The user commands. */
#define _POSIX_C_SOURCE 200809L

#include "../password.h"
#include "auth.h"
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Reads a line of stdin, or asks twice on the terminal. Free the result with forget_password. */
static char *read_new_password(const struct command_line *line, const char *user)
{
    char *password = NULL;

    if (is_off(line, INTERACTIVE)) {
        size_t size = 0;
        if (getline(&password, &size, stdin) < 0) fail(CTL_BAD_ARGUMENTS, "stdin has no password");
        password[strcspn(password, "\r\n")] = '\0';
    } else {
        password = ask_password(user);
        char *again = text_printf("%s, again", user), *repeated = password ? ask_password(again) : NULL;
        if (!repeated) fail(CTL_BAD_ARGUMENTS, "there is no terminal to ask for the password; --interactive=false reads it from stdin");
        if (strcmp(password, repeated) != 0) fail(CTL_BAD_ARGUMENTS, "the passwords differ");
        forget_password(repeated);
        free(again);
    }
    if (*password == '\0') fail(CTL_BAD_ARGUMENTS, "the password is empty");
    return password;
}

int ctl_user_add(const struct command_line *line)
{
    char *user = line->arguments[0].text, *colon = strchr(user, ':'), *typed = NULL;
    const char *password = line->flags[NEW_USER_PASSWORD];
    etcd_error *error = NULL;

    if (is_on(line, NO_PASSWORD)) {
        if (password) fail(CTL_BAD_ARGUMENTS, "--no-password and --new-user-password exclude each other");
        check(etcd_auth_user_add_without_password(client(), NULL, user, &error), &error);
        return print_done("User %s created", user);
    }
    if (!password && colon) {
        *colon = '\0';
        password = colon + 1;
    }
    if (!password) password = typed = read_new_password(line, user);
    check(etcd_auth_user_add(client(), NULL, user, password, &error), &error);
    if (typed) forget_password(typed);
    return print_done("User %s created", user);
}

int ctl_user_passwd(const struct command_line *line)
{
    char *password = read_new_password(line, line->arguments[0].text);
    etcd_error *error = NULL;

    check(etcd_auth_user_change_password(client(), NULL, line->arguments[0].text, password, &error), &error);
    forget_password(password);
    return print_done("Password updated");
}

int ctl_user_delete(const struct command_line *line)
{
    etcd_error *error = NULL;

    check(etcd_auth_user_remove(client(), NULL, line->arguments[0].text, &error), &error);
    return print_done("User %s deleted", line->arguments[0].text);
}

int ctl_user_get(const struct command_line *line)
{
    const char *user = line->arguments[0].text;
    bool has_detail = is_on(line, DETAIL);
    etcd_strings *roles = NULL;
    etcd_error *error = NULL;

    check(etcd_auth_user_get(client(), NULL, user, &roles, &error), &error);
    if (output.format != SIMPLE && !has_detail) return print_names("roles", "Roles", roles);
    printf("User: %s\n", user);
    if (has_detail) {
        for (size_t i = 0; i < etcd_strings_len(roles); i++) {
            putchar('\n');
            print_role(etcd_strings_get(roles, i));
        }
    } else {
        char *names = text_joined(roles, " ");
        printf("Roles:%s%s\n", *names ? " " : "", names);
        free(names);
    }
    etcd_strings_free(roles);
    return CTL_OK;
}

int ctl_user_list(const struct command_line *line)
{
    etcd_strings *users = NULL;
    etcd_error *error = NULL;

    (void)line;
    check(etcd_auth_user_list(client(), NULL, &users, &error), &error);
    return print_names("users", "Users", users);
}

static int change_role(const struct command_line *line, bool grants)
{
    const char *user = line->arguments[0].text, *role = line->arguments[1].text;
    etcd_strings *roles = etcd_strings_new();
    etcd_error *error = NULL;

    add_string(roles, role);
    check_repeatable((grants ? etcd_auth_user_grant : etcd_auth_user_revoke)(client(), NULL, user, roles, &error), &error);
    etcd_strings_free(roles);
    return print_done("Role %s is %s user %s", role, grants ? "granted to" : "revoked from", user);
}

int ctl_user_grant(const struct command_line *line)
{
    return change_role(line, true);
}

int ctl_user_revoke(const struct command_line *line)
{
    return change_role(line, false);
}
