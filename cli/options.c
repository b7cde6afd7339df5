#define _GNU_SOURCE /* getopt_long */

#include "options.h"

#include "advice.h"
#include "ctl/ctl.h"
#include "failure.h"
#include "help.h"
#include "output.h"
#include "suggestion.h"

#include <ctype.h>
#include <errno.h>
#include <getopt.h>
#include <math.h>
#include <stdarg.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

/* getopt_long returns this for a non-option argument when its option string begins with '-'. */
enum { A_WORD = 1 };

/* Codes of the options without a short form. Those from QUORUM on apply only to some commands. */
enum { ENDPOINTS = 256, TIMEOUT, CACERT, CERT, KEY, KEY_PASSWORD, USER, V3_ROOT, PROTOCOL, JSON, VERSION,
       QUORUM, STALE, VALUE_ONLY, TTL, PREV_VALUE, PREV_INDEX, CREATE, UPDATE, DIRECTORY, RECURSIVE, TREE, LONG, AFTER, COUNT,
       TO, TO_CACERT, TO_CERT, TO_KEY, TO_KEY_PASSWORD, TO_USER, TO_V3_ROOT, RENUMBER, DRY_RUN, FOLLOW, VERIFY, FORCE,
       DIRECTORY_TTLS, NO_MARKERS, END_OF_CODES };

static const struct option known[] = {
    {"endpoints", required_argument, NULL, ENDPOINTS},
    {"timeout", required_argument, NULL, TIMEOUT},
    {"cacert", required_argument, NULL, CACERT},
    {"cert", required_argument, NULL, CERT},
    {"key", required_argument, NULL, KEY},
    {"key-password", required_argument, NULL, KEY_PASSWORD},
    {"user", required_argument, NULL, USER},
    {"v3-root", required_argument, NULL, V3_ROOT},
    {"protocol", required_argument, NULL, PROTOCOL},
    {"json", no_argument, NULL, JSON},
    {"verbose", no_argument, NULL, 'v'},
    {"help", no_argument, NULL, 'h'},
    {"version", no_argument, NULL, VERSION},
    {"quorum", no_argument, NULL, QUORUM},
    {"stale", no_argument, NULL, STALE},
    {"print-value-only", no_argument, NULL, VALUE_ONLY},
    {"ttl", required_argument, NULL, TTL},
    {"prev-value", required_argument, NULL, PREV_VALUE},
    {"prev-index", required_argument, NULL, PREV_INDEX},
    {"create", no_argument, NULL, CREATE},
    {"update", no_argument, NULL, UPDATE},
    {"dir", no_argument, NULL, DIRECTORY},
    {"recursive", no_argument, NULL, RECURSIVE},
    {"tree", no_argument, NULL, TREE},
    {"long", no_argument, NULL, LONG},
    {"after", required_argument, NULL, AFTER},
    {"count", required_argument, NULL, COUNT},
    {"to", required_argument, NULL, TO},
    {"to-cacert", required_argument, NULL, TO_CACERT},
    {"to-cert", required_argument, NULL, TO_CERT},
    {"to-key", required_argument, NULL, TO_KEY},
    {"to-key-password", required_argument, NULL, TO_KEY_PASSWORD},
    {"to-user", required_argument, NULL, TO_USER},
    {"to-v3-root", required_argument, NULL, TO_V3_ROOT},
    {"renumber", no_argument, NULL, RENUMBER},
    {"dry-run", no_argument, NULL, DRY_RUN},
    {"follow", no_argument, NULL, FOLLOW},
    {"verify", no_argument, NULL, VERIFY},
    {"force", no_argument, NULL, FORCE},
    {"directory-ttls", no_argument, NULL, DIRECTORY_TTLS},
    {"no-markers", no_argument, NULL, NO_MARKERS},
    {NULL, 0, NULL, 0},
};

static bool was_given[END_OF_CODES];

void refuse_usage(const char *format, ...)
{
    va_list arguments;

    fputs("etcdc: ", stderr);
    va_start(arguments, format);
    vfprintf(stderr, format, arguments);
    va_end(arguments);
    fputs("\nTry 'etcdc --help'.\n", stderr);
    exit(EXIT_USAGE);
}

/* Accepts digits only; strtoull would also accept a sign. */
static uint64_t read_number(const char *name, const char *text, uint64_t least, uint64_t most)
{
    char *end = NULL;
    bool is_number = *text >= '0' && *text <= '9';

    errno = 0;
    unsigned long long number = strtoull(text, &end, 10);
    if (!is_number || *end != '\0' || errno != 0 || number < least || number > most)
        refuse_usage("--%s: '%s' is not a whole number from %llu to %llu", name, escaped_copy(text), (unsigned long long)least,
                     (unsigned long long)most);
    return number;
}

/* The library wants a unit, so plain seconds are read here. It gets any other text. */
static void read_timeout(struct options *options, const char *text)
{
    char *end = NULL;
    double seconds = strtod(text, &end);
    bool is_seconds = !isspace((unsigned char)*text) && *end == '\0' && isfinite(seconds) && seconds >= 0 && seconds <= 1e9;

    /* The library would take an empty one for its default, which a watch does not have. */
    if (*text == '\0') return;
    options->has_timeout = true;
    options->timeout_with_unit = is_seconds ? NULL : text;
    /* Round up: a short timeout must not become 0, which means no limit. */
    if (is_seconds) options->timeout_ms = (int64_t)ceil(seconds * 1000);
}

/* An empty name usually comes from an unset variable, and etcd cannot compare with an empty previous value. */
static const char *read_text(const char *name, const char *text)
{
    if (*text == '\0') refuse_usage("--%s: it is empty", name);
    return text;
}

static bool is_filled(const char *text)
{
    return text && *text != '\0';
}

static void read_user_variable(struct options *options)
{
    const char *user = getenv("ETCD_USER");

    if (!is_filled(user)) return;
    if (decoration_of(user)) refuse_usage("ETCD_USER: %s; remove that", decoration_of(user));
    options->user = user;
    options->is_user_from_variable = true;
}

static void suggest_option(const char *word)
{
    const char *name = word + strspn(word, "-");
    struct suggestion suggestion = suggestion_for(name, strcspn(name, "="));

    for (size_t i = 0; known[i].name; i++) {
        /* The option is then ambiguous or has the wrong number of values, and getopt_long has named it. */
        if (name == word + 2 && strncmp(known[i].name, name, suggestion.typed_length) == 0) return;
        consider_word(&suggestion, known[i].name);
    }
    if (suggestion.word) fprintf(stderr, "Did you mean '--%s'?\n", suggestion.word);
}

/* getopt_long has already printed the error about `word`. */
static _Noreturn void end_after_getopt(const char *word)
{
    suggest_option(word);
    fputs("A KEY or VALUE that begins with '-' stands after --, as in: etcdc set KEY -- -1\n"
          "The options of etcdctl belong to 'etcdc ctl'.\nTry 'etcdc --help'.\n", stderr);
    exit(EXIT_USAGE);
}

static void take_option(struct options *options, int option, const char *argument)
{
    switch (option) {
    case ENDPOINTS: options->endpoints = read_text("endpoints", argument); break;
    case TIMEOUT: read_timeout(options, argument); break;
    case CACERT: options->ca_file = argument; break;
    case CERT: options->certificate_file = argument; break;
    case KEY: options->key_file = argument; break;
    case KEY_PASSWORD: options->key_password = argument; break;
    case USER: options->user = read_text("user", argument); break;
    case V3_ROOT: options->v3_root = read_text("v3-root", argument); break;
    case PROTOCOL: options->protocol = read_text("protocol", argument); break;
    case JSON: options->json = true; break;
    case 'v': options->verbosity++; break;
    case 'h': exit(print_help());
    case VERSION: printf("etcdc %s\n", etcd_version()); exit(flush_output());
    case QUORUM: options->quorum = true; break;
    case STALE: options->stale = true; break;
    case VALUE_ONLY: options->value_only = true; break;
    case TTL: options->ttl_ms = (int64_t)read_number("ttl", argument, 1, 1000000000) * 1000; break;
    case PREV_VALUE: options->prev_value = read_text("prev-value", argument); break;
    case PREV_INDEX: options->prev_index = read_number("prev-index", argument, 1, UINT64_MAX); break;
    case CREATE: options->create = true; break;
    case UPDATE: options->update = true; break;
    case DIRECTORY: options->directory = true; break;
    case RECURSIVE: options->recursive = true; break;
    case TREE: options->tree = true; break;
    case LONG: options->long_form = true; break;
    case AFTER: options->after_index = read_number("after", argument, 1, UINT64_MAX); break;
    case COUNT: options->count = read_number("count", argument, 1, UINT64_MAX); break;
    case TO: options->to.endpoints = read_text("to", argument); break;
    case TO_CACERT: options->to.ca_file = argument; break;
    case TO_CERT: options->to.certificate_file = argument; break;
    case TO_KEY: options->to.key_file = argument; break;
    case TO_KEY_PASSWORD: options->to.key_password = argument; break;
    case TO_USER: options->to.user = read_text("to-user", argument); break;
    case TO_V3_ROOT: options->to.v3_root = read_text("to-v3-root", argument); break;
    case RENUMBER: options->renumber = true; break;
    case DRY_RUN: options->dry_run = true; break;
    case FOLLOW: options->follow = true; break;
    case VERIFY: options->verify = true; break;
    case FORCE: options->force = true; break;
    case DIRECTORY_TTLS: options->directory_ttls = true; break;
    case NO_MARKERS: options->no_markers = true; break;
    default: break;
    }
}

/* Runs before the command's options are read, which would be unknown too. */
static void refuse_etcdctl_command(const char *name)
{
    bool is_own = strcmp(name, "get") == 0 || strcmp(name, "watch") == 0 || strcmp(name, "version") == 0;

    if (strcmp(name, "ctl") == 0) refuse_usage("ctl takes only its own options: see 'etcdc ctl --help'");
    if (!is_own && ctl_has_command(name)) refuse_usage("there is no command '%s'; that of etcdctl is 'etcdc ctl %s'", name, name);
}

/* Moves the command and its arguments to the front of `words`, over entries that were already parsed. If getopt_long
 * reordered them itself, we could not tell which ones came after "--". */
static void take_words(struct options *options, int count, char **words)
{
    int option, taken = 1;

    for (int current = optind; (option = getopt_long(count, words, "-vh", known, NULL)) != -1; current = optind) {
        if (option == '?') end_after_getopt(words[current]);
        if (option == A_WORD) {
            if (taken == 1) refuse_etcdctl_command(optarg);
            words[taken++] = optarg;
            continue;
        }
        take_option(options, option, optarg);
        was_given[option] = true;
    }
    options->literal_from = taken - 2;
    while (optind < count) words[taken++] = words[optind++];
    if (taken == 1) refuse_usage("a command is missing");
    options->command = words[1];
    options->arguments = words + 2;
    options->argument_count = taken - 2;
}

/* Runs before the password prompt and before any connection. */
static void refuse_contradictions(const struct options *options)
{
    if (is_filled(options->key_file) && !is_filled(options->certificate_file) && !getenv("ETCDCTL_CERT"))
        refuse_usage("--key belongs to a --cert, which is missing");
    if (is_filled(options->to.key_file) && !is_filled(options->to.certificate_file))
        refuse_usage("--to-key belongs to a --to-cert, which is missing");
    if (!options->to.endpoints && (options->to.ca_file || options->to.certificate_file || options->to.key_password))
        refuse_usage("--to-cacert, --to-cert and --to-key-password belong to a --to, which is missing");
    if (options->protocol && strcmp(options->command, "migrate") == 0)
        refuse_usage("migrate has no option --protocol: it reads over v2 and writes over v3");
    if (options->no_markers && options->directory_ttls)
        refuse_usage("--no-markers and --directory-ttls exclude each other, because a marker holds its directory's TTL");
    if (options->no_markers && options->renumber)
        refuse_usage("--no-markers and --renumber exclude each other, because a queue needs its marker; migrate queues in another run");
    if (options->quorum && options->stale) refuse_usage("--quorum and --stale exclude each other");
    if (options->create && options->update) refuse_usage("--create and --update exclude each other");
    if (options->create && (options->prev_value || options->prev_index))
        refuse_usage("--create has no previous value to compare with");
    if (options->directory && options->recursive) refuse_usage("--dir and --recursive exclude each other");
}

void read_options(struct options *options, int count, char **words)
{
    *options = (struct options){0};
    take_words(options, count, words);
    refuse_contradictions(options);
    if (!options->user) read_user_variable(options);
}

void allow_only(const char *command, const char *allowed)
{
    for (const struct option *option = known; option->name; option++) {
        char name[32];
        if (option->val < QUORUM || !was_given[option->val]) continue;
        snprintf(name, sizeof name, " %s ", option->name);
        if (!strstr(allowed, name)) refuse_usage("%s has no option --%s", command, option->name);
    }
}
