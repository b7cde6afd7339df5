/* Makes the library's advice name the options and variables that the user has given. The library knows only the plain options. */
#ifndef ETCDC_ADVICE_H
#define ETCDC_ADVICE_H

#include <etcd_client.h>

/* A command with one cluster has only the first. */
enum side { SOURCE_SIDE, DESTINATION_SIDE, SIDE_COUNT };

enum subject {
    ABOUT_LOGIN, ABOUT_CA, ABOUT_CERTIFICATE, ABOUT_KEY, ABOUT_KEY_PASSWORD, ABOUT_ENDPOINTS, ABOUT_ROOT, ABOUT_PROTOCOL,
    SUBJECT_COUNT
};

/* Says what gives, or would give, a subject on that side. Call it before the side has a client. The words are copied. */
void name_subject(enum side side, enum subject subject, const char *words);

/* The same for a login that was given. `password_source` is NULL if the user's text has the password too. */
void name_login(enum side side, const char *user_source, const char *password_source);

/* Remembers whether the text of a login has what a file may have left around it. It is still sent as it is, because a password may
 * really have that. `source` names the flag or the variable. Call it after name_login. */
void note_login_text(enum side side, const char *source, const char *text);

/* For a destination that begins with the settings of the source. */
void share_names_with_destination(void);

/* Return the message of an error, which must not be NULL, or of the log. The caller frees it. */
char *reworded_error(enum side side, const etcd_error *error);
char *reworded_log(enum side side, const char *message);

/* After a refused login, prints where it came from unless the error says so, and what is odd about its text. */
void print_login_hint(enum side side, const etcd_error *error, const char *indent);

#endif
