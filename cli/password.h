/* Reads a password from the terminal. */
#ifndef ETCDC_PASSWORD_H
#define ETCDC_PASSWORD_H

/* Prompts for the password with echo off. Returns NULL if there is no terminal; otherwise free the result with
 * forget_password. The terminal is restored before a signal ends the program. */
char *ask_password(const char *user);

void forget_password(char *password);

#endif
