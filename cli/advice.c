#define _POSIX_C_SOURCE 200809L

#include "advice.h"

#include "failure.h"
#include "output.h"

#include <ctype.h>
#include <stdbool.h>
#include <stdio.h>
#include <string.h>

enum { MAX_NAME = 80, MAX_HINT = 160 };

static struct names {
    char of[SUBJECT_COUNT][MAX_NAME]; /* empty = the plain option */
    bool has_login;
    char login_hint[MAX_HINT];
} sides[SIDE_COUNT];

static const char *const plain_options[SUBJECT_COUNT] = {
    [ABOUT_LOGIN] = "--user",
    [ABOUT_CA] = "--cacert",
    [ABOUT_CERTIFICATE] = "--cert",
    [ABOUT_KEY] = "--key",
    [ABOUT_KEY_PASSWORD] = "--key-password",
    [ABOUT_ENDPOINTS] = "--endpoints",
    [ABOUT_ROOT] = "--v3-root",
    [ABOUT_PROTOCOL] = "--protocol",
};

/* What the library says in every language. A phrase comes before those with which it begins. */
static const struct {
    const char *phrase;
    enum subject subject;
} settings[] = {
    {"ca_file or ca_pem", ABOUT_CA},
    {"ca_file", ABOUT_CA},
    {"cert_file or cert_pem", ABOUT_CERTIFICATE},
    {"cert_file", ABOUT_CERTIFICATE},
    {"key_file", ABOUT_KEY},
    {"the setting key_password (--key-password in etcdc)", ABOUT_KEY_PASSWORD},
    {"the setting key_password", ABOUT_KEY_PASSWORD},
    {"key_password", ABOUT_KEY_PASSWORD},
};

void name_subject(enum side side, enum subject subject, const char *words)
{
    snprintf(sides[side].of[subject], MAX_NAME, "%s", words);
}

void name_login(enum side side, const char *user_source, const char *password_source)
{
    struct names *names = &sides[side];

    if (password_source) snprintf(names->of[ABOUT_LOGIN], MAX_NAME, "%s and %s", user_source, password_source);
    else name_subject(side, ABOUT_LOGIN, user_source);
    names->has_login = true;
    names->login_hint[0] = '\0';
}

static const char *decoration_of(const char *text)
{
    size_t length = strlen(text);

    if (length == 0) return NULL;
    char first = text[0], last = text[length - 1];
    if (last == '\r' || last == '\n') return "ends with a carriage return or a line feed";
    if (strchr(" \t", first) || strchr(" \t", last)) return "begins or ends with a space";
    if (length > 1 && first == last && strchr("\"'", first)) return "has quotes around it";
    return last == ',' ? "ends with a comma" : NULL;
}

void note_login_text(enum side side, const char *source, const char *text)
{
    const char *decoration = decoration_of(text);
    if (decoration) snprintf(sides[side].login_hint, MAX_HINT, "%s %s, which counts as part of its value.", source, decoration);
}

void share_names_with_destination(void)
{
    sides[DESTINATION_SIDE] = sides[SOURCE_SIDE];
}

static const char *name_of(enum side side, enum subject subject)
{
    return *sides[side].of[subject] ? sides[side].of[subject] : plain_options[subject];
}

/* Moves `*text` past the phrase if it begins with that, and not with a longer name. */
static bool take_phrase(const char **text, const char *phrase)
{
    size_t length = strlen(phrase);

    if (strncmp(*text, phrase, length) != 0) return false;
    char next = (*text)[length];
    if (isalnum((unsigned char)next) || next == '-' || next == '_') return false;
    *text += length;
    return true;
}

/* Returns SUBJECT_COUNT unless `*text` begins with advice. `error` is NULL for the log. */
static enum subject take_subject(const char **text, const etcd_error *error)
{
    for (enum subject subject = ABOUT_LOGIN; subject < SUBJECT_COUNT; subject++) {
        const char *option = plain_options[subject], *rest = *text;
        /* An option that is in the message for C too is the user's own text. */
        if (!take_phrase(&rest, option) || (error && strstr(etcd_error_message(error), option))) continue;
        *text = rest;
        return subject;
    }
    /* A refusal of etcd names no setting, but may quote a key or a value. */
    if (etcd_error_api_code(error) != 0) return SUBJECT_COUNT;
    for (size_t i = 0; i < sizeof settings / sizeof *settings; i++)
        if (take_phrase(text, settings[i].phrase)) return settings[i].subject;
    return SUBJECT_COUNT;
}

static char *reworded(enum side side, const char *message, const etcd_error *error)
{
    char *text = NULL;
    size_t length = 0;
    FILE *stream = must_have(open_memstream(&text, &length));

    for (const char *next = message; *next;) {
        bool begins_word = next == message || next[-1] == ' ' || next[-1] == '(';
        enum subject subject = begins_word ? take_subject(&next, error) : SUBJECT_COUNT;
        if (subject == SUBJECT_COUNT) fputc(*next++, stream);
        else fputs(name_of(side, subject), stream);
    }
    fclose(stream);
    return must_have(text);
}

char *reworded_error(enum side side, const etcd_error *error)
{
    return reworded(side, message_of(error), error);
}

char *reworded_log(enum side side, const char *message)
{
    return reworded(side, message, NULL);
}

void print_login_hint(enum side side, const etcd_error *error, const char *indent)
{
    const struct names *names = &sides[side];

    if (names->has_login && error && !strstr(message_of(error), plain_options[ABOUT_LOGIN]))
        fprintf(stderr, "%sThe login is from %s.\n", indent, names->of[ABOUT_LOGIN]);
    if (*names->login_hint) fprintf(stderr, "%s%s\n", indent, names->login_hint);
}
