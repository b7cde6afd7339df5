/* The member commands and move-leader. */
#include "client.h"
#include "commands.h"
#include "errors.h"
#include "format.h"
#include "json.h"
#include "message.h"
#include "quoting.h"
#include "table.h"
#include "text.h"

#include <inttypes.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

static const char *member_of(const struct command_line *line)
{
    struct word id = line->arguments[0];
    if (id.length == 0 || id.length > 16 || strspn(id.text, "0123456789abcdefABCDEF") != id.length)
        fail(CTL_BAD_ARGUMENTS, "'%s' is not a member's ID; 'member list' shows them", id.text);
    return id.text;
}

static etcd_strings *peer_urls_of(const struct command_line *line)
{
    if (!has_text(line, PEER_URLS)) fail(CTL_BAD_ARGUMENTS, "--peer-urls is missing");
    return split_list(line->flags[PEER_URLS]);
}

static etcd_members *list_members(void)
{
    etcd_members *members = NULL;
    etcd_error *error = NULL;
    check(etcd_members_list(client(), NULL, &members, &error), &error);
    return members;
}

static void message_id(const char *name, int tag, uint64_t id)
{
    if (output.format == JSON) json_literal(name, output.is_hex ? "\"%" PRIx64 "\"" : "%" PRIu64, id);
    else message_unsigned(name, tag, id);
}

static void message_member(const char *name, int tag, const etcd_member *member)
{
    open_message(name, tag);
    message_id("ID", 1, id_number(etcd_member_id(member)));
    message_text("name", 2, etcd_member_name(member));
    message_texts("peerURLs", 3, etcd_member_peer_urls(member));
    message_texts("clientURLs", 4, etcd_member_client_urls(member));
    message_flag("isLearner", 5, etcd_member_is_learner(member));
    close_message();
}

/* Prints `members` with `added`, which may be NULL, and without the ID `removed`, which may be 0. */
static void print_message(const etcd_members *members, const etcd_member *added, uint64_t removed)
{
    struct header header = current_header();
    int list_tag = added ? 3 : 2;

    open_message(NULL, 0);
    open_message("header", 1);
    message_id("cluster_id", 1, header.cluster_id);
    message_id("member_id", 2, header.member_id);
    message_unsigned("raft_term", 4, header.raft_term);
    close_message();
    if (added) message_member("member", 2, added);
    open_list("members");
    for (size_t i = 0; i < etcd_members_len(members); i++) {
        const etcd_member *member = etcd_members_get(members, i);
        if (id_number(etcd_member_id(member)) != removed) message_member(NULL, list_tag, member);
    }
    if (added) message_member(NULL, list_tag, added);
    close_list();
    close_message();
}

static void print_fields(const etcd_member *member)
{
    const etcd_strings *peers = etcd_member_peer_urls(member), *clients = etcd_member_client_urls(member);

    field_id("ID", id_number(etcd_member_id(member)));
    field_text("Name", etcd_member_name(member));
    for (size_t i = 0; i < etcd_strings_len(peers); i++) field_text("PeerURL", etcd_strings_get(peers, i));
    for (size_t i = 0; i < etcd_strings_len(clients); i++) field_text("ClientURL", etcd_strings_get(clients, i));
    field("IsLearner", "%s\n", bool_text(etcd_member_is_learner(member)));
}

static void add_row(struct table *table, const etcd_member *member)
{
    add_cell(table, etcd_member_id(member));
    add_cell(table, *etcd_member_name(member) ? "started" : "unstarted");
    add_cell(table, etcd_member_name(member));
    take_cell(table, text_joined(etcd_member_peer_urls(member), ","));
    take_cell(table, text_joined(etcd_member_client_urls(member), ","));
    add_cell(table, bool_text(etcd_member_is_learner(member)));
}

/* Without a quorum, the library would take one member's list. */
static void require_quorum(void)
{
    etcd_error *error = NULL;
    etcd_status status = reach_quorum(client(), &error);

    /* etcd asks for the user only after it has reached its quorum, and older releases tell their members to anybody. */
    if (etcd_error_api_code(error) != ETCD_API_USER_EMPTY) check(status, &error);
    etcd_error_free(error);
}

int ctl_member_list(const struct command_line *line)
{
    struct table table = {.titles = {"ID", "STATUS", "NAME", "PEER ADDRS", "CLIENT ADDRS", "IS LEARNER"}};
    static const char *const consistencies[] = {"l", "s", NULL};

    if (flag_choice(line, CONSISTENCY, consistencies) == 0) require_quorum();
    etcd_members *members = list_members();
    if (prints_messages()) print_message(members, NULL, 0);
    if (output.format == FIELDS) print_header(NULL, header_at(0));
    for (size_t i = 0; i < etcd_members_len(members); i++) {
        if (output.format == FIELDS) print_fields(etcd_members_get(members, i));
        else if (!prints_messages()) add_row(&table, etcd_members_get(members, i));
    }
    finish_table(&table);
    etcd_members_free(members);
    return CTL_OK;
}

static void print_change(const char *id, const char *change)
{
    printf("Member %16" PRIx64 " %s cluster %16" PRIx64 "\n", id_number(id), change, current_header().cluster_id);
}

static void print_variable(const char *name, const char *value)
{
    char *text = quoted(value, strlen(value));
    printf("%s=%s\n", name, text);
    free(text);
}

/* Prints the variables with which the new member has to be started. */
static void print_settings(const etcd_members *others, const char *name, const etcd_strings *peer_urls)
{
    char *separator = text_printf(",%s=", name), *own = text_joined(peer_urls, separator), *advertised = text_joined(peer_urls, ",");
    char *cluster = text_printf("%s=%s", name, own);

    for (size_t i = 0; i < etcd_members_len(others); i++) {
        const etcd_member *member = etcd_members_get(others, i);
        const etcd_strings *urls = etcd_member_peer_urls(member);
        for (size_t k = 0; k < etcd_strings_len(urls); k++) {
            char *longer = text_printf("%s,%s=%s", cluster, etcd_member_name(member), etcd_strings_get(urls, k));
            free(cluster);
            cluster = longer;
        }
    }
    putchar('\n');
    print_variable("ETCD_NAME", name);
    print_variable("ETCD_INITIAL_CLUSTER", cluster);
    print_variable("ETCD_INITIAL_ADVERTISE_PEER_URLS", advertised);
    print_variable("ETCD_INITIAL_CLUSTER_STATE", "existing");
    free(cluster);
    free(advertised);
    free(own);
    free(separator);
}

/* Adding or removing a member can take away the quorum or the endpoint, so what the output needs is fetched first. */
static etcd_members *members_before_change(void)
{
    etcd_members *members = list_members();
    current_header();
    return members;
}

int ctl_member_add(const struct command_line *line)
{
    etcd_strings *urls = peer_urls_of(line);
    bool is_learner = is_on(line, LEARNER);
    etcd_members *others = members_before_change(), *added = NULL;
    etcd_error *error = NULL;

    check(etcd_members_add_with_urls(client(), NULL, urls, is_learner, &added, &error), &error);
    if (prints_messages()) {
        print_message(others, etcd_members_get(added, 0), 0);
    } else {
        print_change(etcd_member_id(etcd_members_get(added, 0)), is_learner ? "added as learner to" : "added to");
        print_settings(others, line->arguments[0].text, urls);
    }
    etcd_members_free(added);
    etcd_members_free(others);
    etcd_strings_free(urls);
    return CTL_OK;
}

int ctl_member_remove(const struct command_line *line)
{
    const char *id = member_of(line);
    etcd_members *members = members_before_change();
    etcd_error *error = NULL;

    check(etcd_members_remove(client(), NULL, id, &error), &error);
    if (prints_messages()) print_message(members, NULL, id_number(id));
    else print_change(id, "removed from");
    etcd_members_free(members);
    return CTL_OK;
}

int ctl_member_update(const struct command_line *line)
{
    const char *id = member_of(line);
    etcd_strings *urls = peer_urls_of(line);
    etcd_error *error = NULL;

    check(etcd_members_update(client(), NULL, id, urls, &error), &error);
    etcd_strings_free(urls);
    if (prints_messages()) return ctl_member_list(line);
    print_change(id, "updated in");
    return CTL_OK;
}

int ctl_member_promote(const struct command_line *line)
{
    const char *id = member_of(line);
    etcd_error *error = NULL;

    check(etcd_members_promote(client(), NULL, id, &error), &error);
    if (prints_messages()) return ctl_member_list(line);
    print_change(id, "promoted in");
    return CTL_OK;
}

int ctl_move_leader(const struct command_line *line)
{
    const char *id = member_of(line);
    etcd_member_status *status = NULL;
    etcd_error *error = NULL;

    check(etcd_maintenance_status(client(), NULL, NULL, &status, &error), &error);
    uint64_t former = id_number(etcd_member_status_leader_id(status));
    etcd_member_status_free(status);
    check(etcd_maintenance_move_leader(client(), NULL, id, &error), &error);
    return print_done("Leadership transferred from %" PRIx64 " to %" PRIx64, former, id_number(id));
}
