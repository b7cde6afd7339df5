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
    /* An empty setting has its default, but an empty switch could be meant either way. */
    const char *word = text;
    bool is_valid = find_word(&word) > 0 && etcd_config_set(config, "quorum_reads", text, ETCD_STRLEN, NULL) == ETCD_OK;
    *is_on = is_valid && setting_contains(config, "quorum_reads", "true");
    etcd_config_free(config);
    return is_valid;
}

bool names_file(const char *path)
{
    if (!path) return false;

    etcd_config *config = etcd_config_new();
    must(config ? ETCD_OK : ETCD_ERR_NO_MEMORY, "settings");
    /* A path that is refused counts, so that its refusal is reported. */
    bool is_file = etcd_config_set(config, "ca_file", path, ETCD_STRLEN, NULL) != ETCD_OK || setting_contains(config, "ca_file", "") ||
                   setting_contains(config, "ca_file.encoded", "");
    etcd_config_free(config);
    return is_file;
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
