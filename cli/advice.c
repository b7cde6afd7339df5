#include "advice.h"

#include "failure.h"

#include <ctype.h>
#include <stdio.h>
#include <string.h>

enum { MAX_NAME = 80, MAX_HINT = 160, HTTP_UNAUTHORIZED = 401 };

/* An empty text or NULL means that there is nothing to tell. */
static struct names {
    char login[MAX_NAME], key_password[MAX_NAME], login_hint[MAX_HINT];
    const char *options;
} sides[SIDE_COUNT];

void name_login(enum side side, const char *user_source, const char *password_source)
{
    struct names *names = &sides[side];

    if (password_source) snprintf(names->login, MAX_NAME, "%s and %s", user_source, password_source);
    else snprintf(names->login, MAX_NAME, "%s", user_source);
    names->login_hint[0] = '\0';
}

const char *decoration_of(const char *text)
{
    size_t length = strlen(text);

    if (length == 0) return NULL;
    unsigned char first = (unsigned char)text[0], last = (unsigned char)text[length - 1];
    if (last == '\r' || last == '\n') return "ends with a carriage return or a line feed";
    if (isspace(first) || isspace(last)) return "begins or ends with a space";
    if (length > 1 && first == last && strchr("\"'", first)) return "has quotes around it";
    if (strncmp(text, "\xEF\xBB\xBF", 3) == 0) return "begins with a byte order mark";
    return strstr(text, " #") || strstr(text, "\t#") ? "has a comment" : NULL;
}

void note_login_text(enum side side, const char *source, const char *text)
{
    const char *decoration = decoration_of(text);
    if (decoration) snprintf(sides[side].login_hint, MAX_HINT, "%s %s, which counts as part of its value.", source, decoration);
}

void name_key_password(enum side side, const char *source)
{
    snprintf(sides[side].key_password, MAX_NAME, "%s", source);
}

void name_destination_options(const char *options)
{
    sides[DESTINATION_SIDE].options = options;
}

void share_names_with_destination(void)
{
    sides[DESTINATION_SIDE] = sides[SOURCE_SIDE];
}

bool had_no_connection(const etcd_error *error)
{
    for (size_t i = 0; i < etcd_error_list_len(error); i++) {
        etcd_status status = etcd_error_status(etcd_error_list_get(error, i));
        if (status != ETCD_ERR_CONNECT && status != ETCD_ERR_DNS && status != ETCD_ERR_TLS && status != ETCD_ERR_IO) return false;
    }
    return etcd_error_status(error) == ETCD_ERR_CLUSTER && etcd_error_outcome(error) == ETCD_NOT_APPLIED;
}

void print_hints(enum side side, const etcd_error *error, const char *indent)
{
    const struct names *names = &sides[side];
    etcd_status status = etcd_error_status(error);
    /* The members and auth APIs tell a refused login only by the HTTP status. */
    bool is_denied = (status == ETCD_ERR_API && exit_code_of(status, error) == EXIT_NOT_ALLOWED) ||
                     etcd_error_http_status(error) == HTTP_UNAUTHORIZED;
    bool is_about_options = is_denied || had_no_connection(error) || status == ETCD_ERR_TLS || status == ETCD_ERR_INVALID_ARGUMENT;

    if (is_denied && *names->login) fprintf(stderr, "%sThe login is from %s.\n", indent, names->login);
    if (is_denied && *names->login_hint) fprintf(stderr, "%s%s\n", indent, names->login_hint);
    if (status == ETCD_ERR_TLS && *names->key_password)
        fprintf(stderr, "%sThe password of the key is from %s.\n", indent, names->key_password);
    if (is_about_options && names->options) fprintf(stderr, "%sThe destination has its own options: %s.\n", indent, names->options);
}
