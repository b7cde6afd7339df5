#define _POSIX_C_SOURCE 200809L

#include "login.h"

#include "../advice.h"
#include "../password.h"
#include "errors.h"
#include "text.h"

#include <stdlib.h>
#include <string.h>

char *read_password(const char *user)
{
    char *password = ask_password(user);
    return password ? password : password_from_stdin();
}

/* The library would not ask for a missing password. */
void set_login(etcd_config *config, const struct command_line *line, enum flag user_flag, enum flag password_flag)
{
    if (!line->flags[user_flag] || *line->flags[user_flag] == '\0') return;

    char *user = allocated(strdup(line->flags[user_flag])), *colon = strchr(user, ':');
    const char *password = line->flags[password_flag];
    enum flag source = password ? password_flag : user_flag;
    enum side side = user_flag == DEST_USER ? DESTINATION_SIDE : SOURCE_SIDE;

    if (colon && (!password || *password == '\0')) {
        *colon = '\0';
        password = colon + 1;
        source = user_flag;
    }
    /* With the same prompt for both clusters, the source's password would be typed for the destination. */
    char *owner = text_printf("%s%s", user, side == DESTINATION_SIDE ? " at the destination" : "");
    char *typed = password ? NULL : read_password(owner);
    free(owner);
    if (!password && !typed)
        fail(CTL_ERROR, "stdin has no password, and there is no terminal to ask for it: %s",
             password_flag == PASSWORD ? "set ETCDCTL_PASSWORD" : "give --dest-password");
    /* The name alone comes first, so that a failure is blamed on the right one. */
    accept_flag(line, user_flag, etcd_config_set_credentials(config, user, ""));
    accept_flag(line, source, etcd_config_set_credentials(config, user, password ? password : typed));

    char *user_source = text_printf("%s", flag_source(line, user_flag));
    if (typed) name_login(side, user_source, "the prompt or stdin");
    else name_login(side, user_source, source == password_flag ? flag_source(line, source) : NULL);
    note_login_text(side, user_source, line->flags[user_flag]);
    if (password && source == password_flag) note_login_text(side, flag_source(line, source), password);
    if (typed) forget_password(typed);
    free(user_source);
    free(user);
}
