#include "command_line.h"

#include "../output.h"
#include "commands.h"
#include "errors.h"
#include "mistakes.h"
#include "text.h"

#include <ctype.h>
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

static void set_flag(struct command_line *line, enum flag flag, const char *value)
{
    if (flag == ENDPOINTS && line->flags[flag]) {
        char *joined = text_printf("%s,%s", line->flags[flag], value);
        free(line->joined_endpoints);
        value = line->joined_endpoints = joined;
    }
    line->flags[flag] = value;
}

struct command_line split_command_line(int count, struct word *words)
{
    struct command_line line = {.arguments = words};
    int next = 0;

    for (; next < count && strcmp(words[next].text, "--") != 0; next++) {
        const char *word = words[next].text, *value = NULL;
        if (word[0] != '-' || word[1] == '\0') {
            words[line.count++] = words[next];
            continue;
        }
        enum flag flag = find_flag(word, &value);
        const struct command *command = find_command(&line);
        if (flag == NO_FLAG) refuse_unknown_flag(command, word);
        /* The one name that is a switch for some commands and takes a value for others. */
        if (flag == PREFIX && command && takes_flag(command, SOURCE_PREFIX)) flag = SOURCE_PREFIX;
        if (!value && flag_descriptions[flag].value) {
            if (++next == count) fail(CTL_ERROR, "%s needs a value", word);
            value = words[next].text;
        }
        set_flag(&line, flag, value ? value : "true");
    }
    for (next++; next < count; line.literal_count++) words[line.count++] = words[next++];
    return line;
}

static const char *variable_name(enum flag flag)
{
    static char name[64];

    snprintf(name, sizeof name, "ETCDCTL_%s", flag_descriptions[flag].name);
    for (size_t i = 0; name[i]; i++) name[i] = (char)(name[i] == '-' ? '_' : toupper((unsigned char)name[i]));
    return name;
}

const char *read_variable(const char *name)
{
    const char *value = getenv(name);

    if (!value || *value == '\0') return NULL;
    if (decoration_of(value)) fail(CTL_BAD_ARGUMENTS, "%s: %s; remove that", name, decoration_of(value));
    return value;
}

void read_environment(struct command_line *line)
{
    for (enum flag flag = ENDPOINTS; flag < FIRST_COMMAND_FLAG; flag++) {
        if (line->flags[flag]) continue;
        const char *name = variable_name(flag), *exact = getenv(name);
        if (!exact || *exact == '\0') continue;
        /* As in etcdctl, quotes are part of a password. */
        bool has_password = flag == PASSWORD || flag == KEY_PASSWORD || (flag == USER && strchr(exact, ':'));
        line->flags[flag] = has_password ? exact : read_variable(name);
        line->is_variable[flag] = true;
    }
}

void free_command_line(struct command_line *line)
{
    free(line->joined_endpoints);
}

bool has_text(const struct command_line *line, enum flag flag)
{
    return line->flags[flag] && *line->flags[flag] != '\0';
}

bool has_global_flags(const struct command_line *line)
{
    for (enum flag flag = ENDPOINTS; flag < FIRST_COMMAND_FLAG; flag++)
        if (line->flags[flag]) return true;
    return false;
}

bool is_from_variable(const struct command_line *line, enum flag flag)
{
    return flag < FIRST_COMMAND_FLAG && line->is_variable[flag];
}

const char *flag_source(const struct command_line *line, enum flag flag)
{
    static char name[64];

    if (is_from_variable(line, flag)) return variable_name(flag);
    snprintf(name, sizeof name, "--%s", flag_descriptions[flag].name);
    return name;
}

void accept_flag(const struct command_line *line, enum flag flag, etcd_status status)
{
    if (status != ETCD_OK) fail(CTL_BAD_ARGUMENTS, "%s: %s", flag_source(line, flag), etcd_status_text(status));
}

int leading_flags(int count, char **words)
{
    int next = 0;
    while (next < count) {
        const char *value = NULL;
        enum flag flag = find_flag(words[next], &value);
        if (flag == NO_FLAG) break;
        next += !value && flag_descriptions[flag].value ? 2 : 1;
    }
    return next;
}

/* Returns -1 if it is none of them. */
static int index_among(const char *word, const char *const *choices)
{
    for (int i = 0; choices[i]; i++)
        if (strcasecmp(choices[i], word) == 0) return i;
    return -1;
}

bool is_on(const struct command_line *line, enum flag flag)
{
    /* These are the words of the library's settings. */
    static const char *const true_words[] = {"true", "t", "1", "yes", "y", "on", NULL};
    static const char *const false_words[] = {"false", "f", "0", "no", "n", "off", NULL};
    const char *value = line->flags[flag];

    if (!value || index_among(value, false_words) >= 0) return false;
    if (index_among(value, true_words) >= 0) return true;
    fail(CTL_ERROR, "%s takes true or false, not '%s'", flag_source(line, flag), escaped_copy(value));
}

bool is_off(const struct command_line *line, enum flag flag)
{
    return line->flags[flag] && !is_on(line, flag);
}

int flag_choice(const struct command_line *line, enum flag flag, const char *const *choices)
{
    int index = has_text(line, flag) ? index_among(line->flags[flag], choices) : 0;

    if (index >= 0) return index;
    fail(CTL_BAD_FEATURE, "%s cannot be '%s': %s", flag_source(line, flag), escaped_copy(line->flags[flag]), flag_descriptions[flag].help);
}

int64_t parse_number(const char *text, int base, const char *what, int code)
{
    char *end = NULL;

    errno = 0;
    long long number = strtoll(text, &end, base);
    if (isspace((unsigned char)*text) || end == text || *end != '\0' || errno != 0)
        fail(code, "%s: '%s' is not a %s number of 64 bits", what, escaped_copy(text), base == 16 ? "hexadecimal" : "whole");
    return number;
}

int64_t flag_number(const struct command_line *line, enum flag flag, int64_t fallback)
{
    return line->flags[flag] ? parse_number(line->flags[flag], 10, flag_source(line, flag), CTL_ERROR) : fallback;
}
