/* The user commands. */
#define _POSIX_C_SOURCE 200809L

#include "../password.h"
#include "auth.h"
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "login.h"
#include "text.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* Reads it once with --interactive=false, and otherwise twice. Free the result with forget_password. */
static char *read_new_password(const struct command_line *line, const char *user)
{
    if (is_off(line, INTERACTIVE)) {
        char *password = password_from_stdin();
        if (!password) fail(CTL_BAD_ARGUMENTS, "stdin has no password; give it a line, or use --no-password with 'user add'");
        return password;
    }
    char *password = read_password(user), *again = text_printf("%s, again", user);
    if (password && *password == '\0') fail(CTL_BAD_ARGUMENTS, "empty password");
    char *repeated = password ? read_password(again) : NULL;
    if (!repeated) fail(CTL_BAD_ARGUMENTS, "the password is needed twice, from a terminal or stdin; --interactive=false reads it once");
    if (strcmp(password, repeated) != 0) fail(CTL_BAD_ARGUMENTS, "given passwords are different");
    forget_password(repeated);
    free(again);
    return password;
}

/* Scripts give an empty password to a user who has a certificate, but etcd would let anybody log in with it. Unlike
 * --no-password, a random one can be changed later. Free the result with forget_password. */
static char *unknown_password(void)
{
    enum { LENGTH = 48 };
    char *password = allocated(calloc(LENGTH + 1, 1));
    FILE *source = fopen("/dev/urandom", "rb");

    if (!source || fread(password, 1, LENGTH, source) != LENGTH) fail(CTL_IO, "cannot read /dev/urandom; use --no-password");
    fclose(source);
    for (size_t i = 0; i < LENGTH; i++) password[i] = (char)('0' + (password[i] & 0x3F));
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
    if (colon && (!password || *password == '\0')) {
        *colon = '\0';
        password = colon + 1;
    }
    if (*user == '\0') fail(CTL_ERROR, "etcdserver: user name is empty");
    if (!password) password = typed = read_new_password(line, user);
    char *unknown = *password == '\0' ? unknown_password() : NULL;
    check(etcd_auth_user_add(client(), NULL, user, unknown ? unknown : password, &error), &error);
    if (unknown) {
        fputs("Warning: the password is empty, so this user needs a certificate, or a password from 'user passwd'.\n", stderr);
        forget_password(unknown);
    }
    if (typed) forget_password(typed);
    return print_done("User %s created", user);
}

int ctl_user_passwd(const struct command_line *line)
{
    char *password = read_new_password(line, line->arguments[0].text);
    etcd_error *error = NULL;

    /* An unset variable in a script must not lock a user out. */
    if (*password == '\0') fail(CTL_BAD_ARGUMENTS, "empty password; the old one stays");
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
