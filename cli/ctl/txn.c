/* txn: reads comparisons, the operations for success and those for failure. An empty line ends each list. */
#define _POSIX_C_SOURCE 200809L

#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "json.h"
#include "kv_options.h"
#include "kv_output.h"
#include "message.h"
#include "quoting.h"
#include "text.h"
#include "text_input.h"

#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#define SPACE " \t\r\n"

/* How many bytes after the transaction are searched for text. */
enum { LOOK_AHEAD = 4096 };

struct input {
    char *buffer, *rest;
    size_t size, line_number;
    bool has_operations;
};

/* A response does not say which kind of operation it answers. */
struct branch {
    enum operation_kind *kinds;
    size_t count;
};

/* Does not quote the line, because a value may be a secret. */
static _Noreturn void refuse_line(const char *expected)
{
    fail(CTL_INVALID_INPUT, "expected %s; nothing was sent", expected);
}

/* Returns whether the line has more. */
static bool skip_space(struct input *input)
{
    input->rest += strspn(input->rest, SPACE);
    return *input->rest != '\0';
}

static bool skip(struct input *input, const char *token)
{
    if (!skip_space(input) || !starts_with(input->rest, token)) return false;
    input->rest += strlen(token);
    return true;
}

/* Returns the length of the character at `text` if Unicode counts it as a space, and otherwise 0. */
static size_t space_length(const char *text)
{
    static const char *const spaces[] = {
        "\xc2\x85", "\xc2\xa0", "\u1680", "\u2000", "\u2001", "\u2002", "\u2003", "\u2004", "\u2005", "\u2006",
        "\u2007",   "\u2008",   "\u2009", "\u200a", "\u2028", "\u2029", "\u202f", "\u205f", "\u3000",
    };

    if ((unsigned char)*text < 0x80) return *text != '\0' && strchr(SPACE "\v\f", *text);
    for (size_t i = 0; i < sizeof spaces / sizeof spaces[0]; i++)
        if (starts_with(text, spaces[i])) return strlen(spaces[i]);
    return 0;
}

/* Text that was copied from a web page often has no-break spaces around its lines, which etcdctl removes too. */
static char *trimmed(char *line)
{
    while (space_length(line) > 0) line += space_length(line);
    char *end = line;
    for (char *next = line; *next != '\0';) {
        size_t length = space_length(next);
        if (length > 0) next += length;
        else end = ++next;
    }
    *end = '\0';
    return line;
}

/* A pipe also ends when its writer fails, and what has come until then must not run as a smaller transaction. */
static void accept_end(const struct input *input, bool is_after_text)
{
    if (ferror(stdin) || !is_regular_file(stdin))
        refuse_line("an empty line after each of the three lists, which only a file may leave out at its end");
    if (!is_after_text && !input->has_operations) refuse_line("comparisons, an empty line and commands, as in 'etcdc ctl txn --help'");
}

/* Returns false at the end of a list. */
static bool read_line(struct input *input)
{
    ssize_t length = getline(&input->buffer, &input->size, stdin);

    set_input_line(++input->line_number, "the transaction");
    if (length <= 0 || input->buffer[length - 1] != '\n') accept_end(input, length > 0);
    if (length <= 0) return false;
    if (strlen(input->buffer) != (size_t)length) refuse_line("text, with \"\\x00\" for a zero byte");
    input->rest = input->buffer;
    if (input->line_number == 1) skip(input, "\xef\xbb\xbf");
    input->rest = trimmed(input->rest);
    return skip_space(input);
}

/* One empty line too many moves each list into the next, and the last out of the transaction. This does not wait for input, because
 * the writer may be waiting for the result. */
static void refuse_trailing_text(const struct input *input)
{
    char ahead[LOOK_AHEAD + 1];
    int mode = fcntl(STDIN_FILENO, F_GETFL);

    if (isatty(STDIN_FILENO) || mode < 0 || fcntl(STDIN_FILENO, F_SETFL, mode | O_NONBLOCK) != 0) return;
    ahead[fread(ahead, 1, LOOK_AHEAD, stdin)] = '\0';
    fcntl(STDIN_FILENO, F_SETFL, mode);
    if (*trimmed(ahead) != '\0')
        fail(CTL_INVALID_INPUT, "the transaction has text after line %zu, where its third list ends; each empty line ends a list",
             input->line_number);
}

static etcd_kv_field read_field(struct input *input)
{
    if (skip(input, "version(") || skip(input, "ver(")) return ETCD_KV_VERSION;
    if (skip(input, "create(") || skip(input, "c(")) return ETCD_KV_CREATE_REVISION;
    if (skip(input, "mod(") || skip(input, "m(")) return ETCD_KV_MOD_REVISION;
    if (skip(input, "value(") || skip(input, "val(")) return ETCD_KV_VALUE;
    if (skip(input, "lease(")) return ETCD_KV_LEASE;
    if (skip(input, "get ") || skip(input, "put ") || skip(input, "del "))
        refuse_line("an empty line before the commands, even if there is no comparison");
    refuse_line("a comparison of version, create, mod, value or lease, as in mod(\"key\") > \"0\"");
}

static etcd_compare read_operator(struct input *input)
{
    if (skip(input, "<=") || skip(input, ">=")) refuse_line("=, !=, < or >, because etcd has no <= or >=");
    if (skip(input, "==") || skip(input, "=")) return ETCD_EQUAL;
    if (skip(input, "!=")) return ETCD_NOT_EQUAL;
    if (skip(input, "<")) return ETCD_LESS;
    if (skip(input, ">")) return ETCD_GREATER;
    refuse_line("=, !=, < or >");
}

static struct word read_string(struct input *input)
{
    struct word word;
    if (!skip_space(input) || !read_quoted(&input->rest, &word)) refuse_line("a string in quotes, even for a number, with valid escapes");
    return word;
}

static void add_comparison(etcd_kv_txn *txn, struct input *input)
{
    etcd_kv_field target = read_field(input);
    struct word key = read_string(input);
    if (!skip(input, ")")) refuse_line("')' after the key");
    etcd_compare compare = read_operator(input);
    struct word value = read_string(input);
    if (skip_space(input)) refuse_line("one comparison on a line");
    refuse_empty_key(key);

    if (target == ETCD_KV_VALUE) {
        etcd_kv_txn_if_value(txn, key.text, key.length, compare, value.text, value.length);
        return;
    }
    int64_t number = parse_number(value.text, target == ETCD_KV_LEASE ? 16 : 10, "a comparison", CTL_INVALID_INPUT);
    etcd_kv_txn_if(txn, key.text, key.length, target, compare, number);
}

static enum operation_kind add_operation(etcd_kv_txn *txn, struct input *input)
{
    struct word words[MAX_WORDS];
    int count = split_words(input->rest, words);

    if (count < 0) refuse_line("a string in quotes, with valid escapes");
    if (count > MAX_WORDS) refuse_line("quotes around a value with spaces");
    struct command_line line = split_command_line(count, words);
    const struct command *command = find_command(&line);
    if (!command || (command->run != ctl_get && command->run != ctl_put && command->run != ctl_del)) refuse_line("get, put or del");
    if (has_global_flags(&line)) refuse_line("only the flags of get, put or del");
    accept_command(command, &line);

    struct word key = line.arguments[0], value = line.count > 1 ? line.arguments[1] : (struct word){NULL, 0};
    if (command->run == ctl_get) {
        etcd_kv_get_options *options = get_options(&line);
        etcd_kv_txn_get(txn, key.text, key.length, options);
        etcd_kv_get_options_free(options);
        return GET;
    }
    if (command->run == ctl_del) {
        etcd_kv_delete_options *options = delete_options(&line, &key);
        etcd_kv_txn_delete(txn, key.text, key.length, options);
        etcd_kv_delete_options_free(options);
        return DEL;
    }
    if (!value.text && !is_on(&line, IGNORE_VALUE)) refuse_line("put KEY VALUE");
    etcd_kv_put_options *options = put_options(&line);
    etcd_kv_txn_put(txn, key.text, key.length, value.text, value.length, options);
    etcd_kv_put_options_free(options);
    return PUT;
}

static struct branch read_branch(etcd_kv_txn *txn, struct input *input)
{
    struct branch branch = {NULL, 0};
    while (read_line(input)) {
        branch.kinds = allocated(realloc(branch.kinds, (branch.count + 1) * sizeof *branch.kinds));
        branch.kinds[branch.count++] = add_operation(txn, input);
        input->has_operations = true;
    }
    return branch;
}

static void print_part_messages(const etcd_kv_response *response, struct branch branch)
{
    open_list("responses");
    for (size_t i = 0; i < branch.count; i++) {
        open_message(NULL, 3);
        if (output.format == JSON) json_open("Response", '{');
        print_kv_response(branch.kinds[i], etcd_kv_response_part(response, i), true);
        if (output.format == JSON) json_close('}');
        close_message();
    }
    close_list();
}

static void print_txn(const etcd_kv_response *response, struct branch branch)
{
    bool succeeded = etcd_kv_response_succeeded(response);

    if (output.format == SIMPLE) puts(succeeded ? "SUCCESS" : "FAILURE");
    else begin_response(NULL, header_of_kv(response));
    if (prints_messages()) {
        message_flag("succeeded", 2, succeeded);
        if (branch.count > 0) print_part_messages(response, branch);
        end_response();
        return;
    }
    if (output.format == FIELDS) field("Succeeded", "%s", bool_text(succeeded));
    for (size_t i = 0; i < branch.count; i++) {
        if (output.format == SIMPLE) putchar('\n');
        print_kv_response(branch.kinds[i], etcd_kv_response_part(response, i), true);
    }
}

static void prompt(const struct command_line *line, const char *text)
{
    if (is_on(line, INTERACTIVE)) puts(text);
    flush_or_fail();
}

int ctl_txn(const struct command_line *line)
{
    struct input input = {.buffer = NULL};
    etcd_kv_txn *txn = etcd_kv_txn_new();
    etcd_kv_response *response = NULL;
    etcd_error *error = NULL;

    client(); /* a password comes before the transaction */
    prompt(line, "compares:");
    while (read_line(&input)) add_comparison(txn, &input);
    prompt(line, "success requests (get, put, del):");
    struct branch success = read_branch(txn, &input);
    etcd_kv_txn_else(txn);
    prompt(line, "failure requests (get, put, del):");
    struct branch failure = read_branch(txn, &input);
    set_input_line(0, NULL);
    refuse_trailing_text(&input);

    check(etcd_kv_commit(client(), NULL, txn, &response, &error), &error);
    print_txn(response, etcd_kv_response_succeeded(response) ? success : failure);
    etcd_kv_response_free(response);
    etcd_kv_txn_free(txn);
    free(success.kinds);
    free(failure.kinds);
    free(input.buffer);
    return CTL_OK;
}
