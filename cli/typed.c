#include "typed.h"

#include "failure.h"

#include <string.h>

bool read_switch(const char *text, bool *is_on)
{
    /* A switch without a value has this one, and a long transaction may have thousands. */
    *is_on = strcmp(text, "true") == 0;
    if (*is_on) return true;

    /* The library reads text only for a setting, so one without side effects stands in for the switch. */
    etcd_config *config = etcd_config_new();
    must(config ? ETCD_OK : ETCD_ERR_NO_MEMORY, "settings");
    bool is_valid = etcd_config_set(config, "quorum_reads", text, ETCD_STRLEN, NULL) == ETCD_OK;
    *is_on = is_valid && setting_contains(config, "quorum_reads", "true");
    etcd_config_free(config);
    return is_valid;
}

size_t find_word(const char **text)
{
    *text += strspn(*text, " \t\r\n\"'");
    size_t length = strlen(*text);
    while (length > 0 && strchr(" \t\r\n\"',", (*text)[length - 1])) length--;
    return length;
}

bool setting_contains(const etcd_config *config, const char *name, const char *part)
{
    char *lines = NULL;
    size_t length = strlen(name);
    bool contains = false;

    must(etcd_config_describe(config, &lines, NULL), "settings");
    for (char *line = lines, *end = NULL; (end = strchr(line, '\n')) != NULL; line = end + 1) {
        *end = '\0';
        if (strncmp(line, name, length) == 0 && line[length] == ' ') contains = strstr(line + length, part) != NULL;
    }
    etcd_string_free(lines);
    return contains;
}
