/* Lines after a library error, which tell where a setting came from. The library's advice knows only the plain options. */
#ifndef ETCDC_ADVICE_H
#define ETCDC_ADVICE_H

#include <etcd_client.h>

/* A command with one cluster has only the first. */
enum side { SOURCE_SIDE, DESTINATION_SIDE, SIDE_COUNT };

/* Says what has given the login. `password_source` is NULL if the user's text has the password too. */
void name_login(enum side side, const char *user_source, const char *password_source);

/* Remembers whether the text of a login has what a file may have left around it. It is still sent as it is, because a password may
 * really have that. `source` names the flag or the variable. Call it after name_login. */
void note_login_text(enum side side, const char *source, const char *text);

/* Says which flag or variable has given the password of the private key. */
void name_key_password(enum side side, const char *source);

/* Says which options the destination has in place of the plain ones. The text is not copied. */
void name_destination_options(const char *options);

/* For a destination that begins with the settings of the source. */
void share_names_with_destination(void);

/* Prints the lines that bear on this error to stderr. */
void print_hints(enum side side, const etcd_error *error, const char *indent);

/* Whether no endpoint let the client in: none was there, or TLS failed. */
bool had_no_connection(const etcd_error *error);

/* Returns what an env file may have left around a value, such as "has quotes around it", or NULL. */
const char *decoration_of(const char *text);

#endif
