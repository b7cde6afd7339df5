/* What each setting makes of an empty text, the words for true and false, a number and its default. The cases are in
 * bindings/settings.tsv, which the packages' tests read too. */
#include "refused.h"

enum { TEXT_SIZE = 4096 };

/* A client does not connect before its first call, and these make none. */
static etcd_config *config_for(const char *name)
{
    etcd_config *config = etcd_config_new();
    if (etcd_config_set(config, "endpoints", "http://127.0.0.1:1", ETCD_STRLEN, NULL) != ETCD_OK) bail_out("an endpoint is refused");
    if (strcmp(name, "password") == 0 && etcd_config_set(config, "username", "app", ETCD_STRLEN, NULL) != ETCD_OK) bail_out("no user");
    return config;
}

/* Writes the description after a line feed, or the refusal after an exclamation mark. Frees the configuration and `error`. */
static void conclude(etcd_config *config, char *outcome)
{
    etcd_client *client = NULL;
    char *lines = NULL;

    if (error == NULL && etcd_client_new(config, &client, &error) == ETCD_OK) (void)etcd_config_describe(config, &lines, &error);
    (void)snprintf(outcome, TEXT_SIZE, "%c%s", lines == NULL ? '!' : '\n', lines == NULL ? etcd_error_message(error) : lines);
    etcd_error_free(error);
    error = NULL;
    etcd_string_free(lines);
    etcd_client_free(client);
    etcd_config_free(config);
}

static void outcome_of(const char *name, const char *text, char *outcome)
{
    etcd_config *config = config_for(name);
    if (text != NULL) (void)etcd_config_set(config, name, text, ETCD_STRLEN, &error);
    conclude(config, outcome);
}

static void check_read_back(const char *described)
{
    etcd_config *config = etcd_config_new();
    char again[TEXT_SIZE];

    for (const char *line = described + 1; *line != '\0' && error == NULL; line = strchr(line, '\n') + 1) {
        char name[64];
        const char *value = strstr(line, " = ");
        if (value == NULL) bail_out("a line of a description has no equals sign");
        (void)snprintf(name, sizeof name, "%.*s", (int)(value - line), line);
        (void)etcd_config_set(config, name, value + 3, strcspn(value + 3, "\n"), &error);
    }
    conclude(config, again);
    if (strstr(described, "***") != NULL) CHECK(again[0] == '!' && strstr(again, "***") != NULL, "its hidden secret is refused");
    else CHECK(strcmp(described, again) == 0, "its description is read back");
}

static void check_case(const char *name, const char *text, const char *expected)
{
    char outcome[TEXT_SIZE];
    char wanted[TEXT_SIZE];
    int ok = 0;

    outcome_of(name, text, outcome);
    if (expected[0] == '!') {
        ok = outcome[0] == '!' && strstr(outcome, expected + 1) != NULL;
    } else if (strcmp(expected, "-") == 0) {
        outcome_of(name, NULL, wanted);
        ok = outcome[0] != '!' && strcmp(outcome, wanted) == 0;
    } else {
        (void)snprintf(wanted, sizeof wanted, "\n%s\n", expected);
        ok = strstr(outcome, wanted) != NULL;
    }
    if (!CHECK(ok, "%s of '%s' gives %s", name, text, expected)) printf("# got %s\n", outcome);
    if (outcome[0] != '!') check_read_back(outcome);
}

/* The tests run at the top of the source tree. */
static void test_every_row(void)
{
    FILE *table = fopen("bindings/settings.tsv", "r");
    etcd_strings *names = NULL;
    char row[TEXT_SIZE];
    size_t count = 0;

    if (table == NULL) bail_out("bindings/settings.tsv cannot be read");
    while (fgets(row, sizeof row, table) != NULL) {
        char *rest = NULL;
        if (row[0] == '#') continue;
        const char *name = strtok_r(row, "\t", &rest);
        for (int skipped = 0; skipped < 4; skipped++) (void)strtok_r(NULL, "\t", &rest);
        for (char *text = strtok_r(NULL, "\t\n", &rest); text != NULL; text = strtok_r(NULL, "\t\n", &rest)) {
            char *bar = strchr(text, '|');
            if (bar == NULL) bail_out("a case has no result");
            *bar = '\0';
            check_case(name, text, bar + 1);
        }
        count++;
    }
    (void)fclose(table);
    FINE(etcd_config_names(&names, &error));
    CHECK(count == etcd_strings_len(names), "the table has all %zu settings", count);
    etcd_strings_free(names);
}

static void test_a_value_that_would_be_misread_is_encoded(void)
{
    check_case("namespace", " 100% ", "namespace.encoded = %20100%25%20");
    check_case("receipts.encoded", "off", "receipts.encoded = off");
}

int main(void)
{
    test_every_row();
    test_a_value_that_would_be_misread_is_encoded();
    return checks_done();
}
