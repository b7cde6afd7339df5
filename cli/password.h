/* Reads a password from the terminal or from stdin. */
#ifndef ETCDC_PASSWORD_H
#define ETCDC_PASSWORD_H

/* Prompts for the password with echo off. Returns NULL if there is no terminal; otherwise free the result with
 * forget_password. The terminal is restored before a signal ends the program. */
char *ask_password(const char *user);

/* Reads one line of stdin, and nothing beyond it. Returns NULL if stdin has ended; otherwise free the result with forget_password. */
char *password_from_stdin(void);

void forget_password(char *password);

/* Remembers whether the text of a login has what a file may have left around it. It is still sent as it is, because a password may
 * really have that. `source` names the flag or the variable. */
void note_login_text(const char *source, const char *text);

/* After a refused login, prints a line about the last such text, if there was one. */
void print_login_hint(const char *indent);

#endif
