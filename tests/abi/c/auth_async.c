/* Each asynchronous call for users and roles has its effect. They turn authentication on, so the test has an etcd of its own. */
#include "awaited.h"

static etcd_client *client;

/* Compares the strings, each followed by a space, and frees the list. */
static void check_list(const char *expected, etcd_strings *list, const char *what)
{
    char all[256] = "";
    for (size_t index = 0; index < etcd_strings_len(list); index++) {
        size_t used = strlen(all);
        snprintf(all + used, sizeof all - used, "%s ", etcd_strings_get(list, index));
    }
    CHECK_TEXT(expected, all, what);
    etcd_strings_free(list);
}

static void test_prefixes(void)
{
    etcd_strings *prefixes = etcd_strings_new(), *read = NULL, *write = NULL;
    FINE(etcd_strings_add(prefixes, "/a"));
    DONE(etcd_auth_role_add_async(client, NULL, "of-keys"));
    DONE(etcd_auth_role_grant_kv_async(client, NULL, "of-keys", prefixes, ETCD_READ_WRITE));
    DONE(etcd_auth_role_revoke_kv_async(client, NULL, "of-keys", prefixes, ETCD_WRITE));
    FINE(etcd_auth_role_get(client, NULL, "of-keys", &read, &write, &error));
    check_list("/a ", read, "what the role may read");
    check_list("", write, "what the role may write");
    DONE(etcd_auth_role_remove_async(client, NULL, "of-keys"));
    DENIED(ETCD_ERR_AUTH, ETCD_API_ROLE_NOT_FOUND, etcd_auth_role_ranges_async(client, NULL, "of-keys"));
    etcd_strings_free(prefixes);
}

static void test_ranges(void)
{
    etcd_ranges *ranges = NULL;
    DONE(etcd_auth_role_add_async(client, NULL, "writer"));
    DONE(etcd_auth_role_grant_range_async(client, NULL, "writer", "a", 1, "bb", 2, ETCD_READ));
    DONE(etcd_auth_role_grant_range_async(client, NULL, "writer", "c", 1, "dd", 2, ETCD_WRITE));
    DONE(etcd_auth_role_revoke_range_async(client, NULL, "writer", "a", 1, "bb", 2));
    TAKE(etcd_auth_role_ranges_async(client, NULL, "writer"), etcd_future_take_ranges, &ranges);
    HARMLESS(etcd_ranges_len(ranges) == 1 && etcd_ranges_permission(ranges, 0) == ETCD_WRITE);
    CHECK_TEXT("c", etcd_ranges_key(ranges, 0, NULL), "the start of the range");
    CHECK_TEXT("dd", etcd_ranges_range_end(ranges, 0, NULL), "its end");
    etcd_ranges_free(ranges);
}

static void test_users(void)
{
    etcd_strings *roles = etcd_strings_new(), *list = NULL;
    FINE(etcd_strings_add(roles, "writer"));
    DONE(etcd_auth_user_add_without_password_async(client, NULL, "ann"));
    TAKE(etcd_auth_user_list_async(client, NULL), etcd_future_take_strings, &list);
    check_list("ann ", list, "the users");
    DONE(etcd_auth_user_grant_async(client, NULL, "ann", roles));
    TAKE(etcd_auth_user_get_async(client, NULL, "ann"), etcd_future_take_strings, &list);
    check_list("writer ", list, "the user's roles");
    DONE(etcd_auth_user_revoke_async(client, NULL, "ann", roles));
    TAKE(etcd_auth_user_get_async(client, NULL, "ann"), etcd_future_take_strings, &list);
    check_list("", list, "what is left of them");
    DONE(etcd_auth_user_remove_async(client, NULL, "ann"));
    DENIED(ETCD_ERR_AUTH, ETCD_API_USER_NOT_FOUND, etcd_auth_user_get_async(client, NULL, "ann"));
    etcd_strings_free(roles);
}

static void test_revision(void)
{
    uint64_t expected = 0, revision = 0;
    /* etcd 3.4 does not tell it. */
    if (etcd_auth_revision(client, NULL, &expected, NULL) == ETCD_ERR_UNSUPPORTED) {
        ENDS_WITH(ETCD_ERR_UNSUPPORTED, etcd_auth_revision_async(client, NULL));
        return;
    }
    TAKE(etcd_auth_revision_async(client, NULL), etcd_future_take_auth_revision, &revision);
    HARMLESS(revision > 1 && revision == expected);
}

static void test_logins(void)
{
    bool is_enabled = false;
    DONE(etcd_auth_user_add_async(client, NULL, "root", "first"));
    DONE(etcd_auth_enable_async(client, NULL));
    FINE(etcd_client_set_credentials(client, "root", "first", &error));
    TAKE(etcd_auth_status_async(client, NULL), etcd_future_take_bool, &is_enabled);
    HARMLESS(is_enabled);

    DONE(etcd_auth_user_change_password_async(client, NULL, "root", "second"));
    FINE(etcd_client_set_credentials(client, "root", "second", &error));
    DONE(etcd_auth_disable_async(client, NULL));
    TAKE(etcd_auth_status_async(client, NULL), etcd_future_take_bool, &is_enabled);
    HARMLESS(!is_enabled);
}

int main(void)
{
    client = client_with_protocol(getenv("ETCD_ENDPOINTS"), PATIENCE_MS, ETCD_PROTOCOL_V3);
    test_prefixes();
    test_ranges();
    test_users();
    test_revision();
    test_logins();
    FINE(etcd_client_close(client, PATIENCE_MS, &error));
    etcd_client_free(client);
    return checks_done();
}
