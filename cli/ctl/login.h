/* Passwords from flags, stdin and the terminal. */
#ifndef ETCDC_CTL_LOGIN_H
#define ETCDC_CTL_LOGIN_H

#include "command_line.h"

#include <etcd_client.h>

/* Asks on the terminal, because stdin may be the input of a script. Without a terminal, reads a line of stdin. Returns NULL if
 * there is none. Free the result with forget_password. */
char *read_password(const char *user);

/* Sets the user that the flag names, if any. A password that neither flag has is read. */
void set_login(etcd_config *config, const struct command_line *line, enum flag user_flag, enum flag password_flag);

#endif
