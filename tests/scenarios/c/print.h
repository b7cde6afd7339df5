/* How scenarios are printed: tests/scenarios/README.md. */
#ifndef SCENARIOS_PRINT_H
#define SCENARIOS_PRINT_H

#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* A key of the program's own, which is never printed. */
static const char *prefix;

static inline void print_scenario(const char *name)
{
    printf("== %s\n", name);
}

static inline void print_statement(const char *words, bool holds)
{
    printf("%s: %s\n", words, holds ? "yes" : "no");
}

static inline const char *without_prefix(const char *text)
{
    size_t length = strlen(prefix);
    return strncmp(text, prefix, length) == 0 ? text + length : text;
}

static inline void print_value(const char *value, size_t length)
{
    for (size_t i = 0; i < length; i++) {
        if (value[i] == '\0') fputs("\\0", stdout);
        else if (value[i] == '"' || value[i] == '\\') printf("\\%c", value[i]);
        else putchar(value[i]);
    }
}

static inline void print_node(const etcd_node *node, bool is_gone)
{
    size_t length;
    const char *value = etcd_node_value(node, &length);
    fputs(without_prefix(etcd_node_key(node, NULL)), stdout);
    if (etcd_node_is_dir(node)) {
        putchar('/');
    } else if (!is_gone) {
        fputs(" = \"", stdout);
        print_value(value, length);
        putchar('"');
    }
}

static inline void print_response(const etcd_response *response)
{
    etcd_action action = etcd_response_action(response);
    printf("%s ", etcd_response_action_name(response));
    print_node(etcd_response_node(response), action == ETCD_ACTION_DELETE || action == ETCD_ACTION_COMPARE_AND_DELETE);
    if (etcd_response_prev_node(response) != NULL) {
        fputs(", before ", stdout);
        print_node(etcd_response_prev_node(response), false);
    }
    putchar('\n');
}

/* `error` is NULL for functions that give a status and no more. */
static inline void print_error(etcd_status status, const etcd_error *error)
{
    static const char *const outcomes[] = {"not applied", "maybe applied", "applied"};
    fputs(etcd_status_name(status), stdout);
    if (etcd_error_api_code(error) != 0)
        printf(" %d \"%s\" \"%s\"", (int)etcd_error_api_code(error), etcd_error_api_message(error),
               without_prefix(etcd_error_api_cause(error)));
    printf(", %s\n", outcomes[etcd_error_outcome(error)]);
}

static inline void print_hint(const etcd_error *error)
{
    const char *message = etcd_error_message(error), *hint = message ? strstr(message, "; ") : NULL;
    printf("hint: %s\n", hint ? hint + 2 : "");
}

#endif
