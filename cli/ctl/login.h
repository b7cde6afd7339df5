/* Passwords from flags, stdin and the terminal. */
#ifndef ETCDC_CTL_LOGIN_H
#define ETCDC_CTL_LOGIN_H

#include "command_line.h"

#include <etcd_client.h>

/* For a command that has its own use for stdin: a password is then read from there only if there is no terminal. */
void prefer_terminal_for_passwords(void);

/* Reads a line of stdin, or asks on the terminal if stdin is one or has ended. Returns NULL if neither gives a password.
 * Free the result with forget_password. */
char *read_password(const char *user);

/* Sets the user that the flag names, if any. A password that neither flag has is read. */
void set_login(etcd_config *config, const struct command_line *line, enum flag user_flag, enum flag password_flag);

#endif
