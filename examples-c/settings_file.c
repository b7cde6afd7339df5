/* settings_file [FILE]: reads the client's settings and the level of its log from lines of "name = value". */
#include <etcd_client.h>

#include <ctype.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <strings.h>

static const char *const level_names[] = {
    [ETCD_LOG_ERROR] = "error", [ETCD_LOG_WARN] = "warn", [ETCD_LOG_INFO] = "info", [ETCD_LOG_DEBUG] = "debug",
};

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static void refuse(const char *place, const char *why)
{
    fprintf(stderr, "%s: %s\n", place, why);
    exit(EXIT_FAILURE);
}

/* The library's threads call this too, so each message is one call of fprintf. */
static void print_log(void *user_data, etcd_log_level level, const char *message)
{
    (void)user_data;
    fprintf(stderr, "etcd %s: %s\n", level_names[level], message);
}

static char *trimmed(char *text)
{
    size_t length = strlen(text);
    while (length > 0 && isspace((unsigned char)text[length - 1])) text[--length] = '\0';
    return text + strspn(text, " \t");
}

static void apply_line(etcd_config *config, char *line, const char *place)
{
    char *equals = strchr(line, '=');
    etcd_error *error = NULL;

    if (*line == '\0' || *line == '#') return;
    if (!equals) refuse(place, "expected name = value");
    *equals = '\0';
    const char *name = trimmed(line), *value = trimmed(equals + 1);

    if (strcasecmp(name, "log_level") != 0) {
        must(etcd_config_set(config, name, value, ETCD_STRLEN, &error), place, &error);
        return;
    }
    etcd_log_level level = ETCD_LOG_ERROR;
    while (level <= ETCD_LOG_DEBUG && strcasecmp(value, level_names[level]) != 0) level++;
    if (level > ETCD_LOG_DEBUG) refuse(place, "log_level must be error, warn, info or debug, with nothing around it");
    must(etcd_config_set_log(config, level, print_log, NULL, NULL), place, NULL);
}

static void apply_file(etcd_config *config, const char *path)
{
    static char text[65536];
    char place[256];
    FILE *file = fopen(path, "rb");
    size_t length = file ? fread(text, 1, sizeof text - 1, file) : 0;

    if (!file || ferror(file)) {
        perror(path);
        exit(EXIT_FAILURE);
    }
    if (!feof(file) || strlen(text) != length) refuse(path, "expected UTF-8 text of less than 64 KiB");
    fclose(file);

    /* Editors on Windows may begin a file with a byte order mark. */
    char *next = strncmp(text, "\xef\xbb\xbf", 3) == 0 ? text + 3 : text;
    for (int number = 1; *next != '\0'; number++) {
        char *line = next, *end = line + strcspn(line, "\r\n");
        next = end + (end[0] != '\0') + (end[0] == '\r' && end[1] == '\n');
        *end = '\0';
        snprintf(place, sizeof place, "%s:%d", path, number);
        apply_line(config, trimmed(line), place);
    }
}

int main(int count, char **arguments)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    etcd_error *error = NULL;
    char *settings = NULL;

    must(etcd_config_set_log(config, ETCD_LOG_WARN, print_log, NULL, NULL), "log", NULL);
    apply_file(config, count > 1 ? arguments[1] : "settings_file.conf");
    /* The variables of etcdctl give only what the file does not. */
    must(etcd_config_fill_from_env(config, NULL, &error), "environment", &error);

    /* The description has no secrets, so it may go into any log. */
    must(etcd_config_describe(config, &settings, &error), "describe", &error);
    fputs(settings, stdout);
    etcd_string_free(settings);

    must(etcd_client_new(config, &client, &error), "client", &error);
    etcd_config_free(config);
    must(etcd_kv_get(client, NULL, "settings", ETCD_STRLEN, NULL, NULL, &error), "get", &error);
    puts("etcd has answered");
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
