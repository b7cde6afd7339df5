/* Reads a password from the terminal or from stdin. */
#ifndef ETCDC_PASSWORD_H
#define ETCDC_PASSWORD_H

/* Prompts for the password with echo off. Returns NULL if there is no terminal; otherwise free the result with
 * forget_password. The terminal is restored before a signal ends the program. */
char *ask_password(const char *user);

/* Reads one line of stdin, and nothing beyond it. Returns NULL if stdin has ended; otherwise free the result with forget_password. */
char *password_from_stdin(void);

void forget_password(char *password);

#endif
