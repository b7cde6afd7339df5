/* The text of ETCD_CLIENT_SETTINGS: how it is split, what is refused, and what a program keeps. */
#include "refused.h"

/* `expected` has a bar after each name and value. */
static void gives(const char *text, const char *own, const char *expected)
{
    char found[512] = "";
    etcd_strings *pairs = NULL;
    FINE(etcd_config_overrides(text, own, &pairs, &error));
    for (size_t i = 0; i < etcd_strings_len(pairs); i++)
        snprintf(found + strlen(found), sizeof found - strlen(found), "%s|", etcd_strings_get(pairs, i));
    CHECK(strcmp(found, expected) == 0, "expected '%s', and found '%s'", expected, found);
    etcd_strings_free(pairs);
}

/* Every secret of these tests has "hush". A pair is bad even if the program has set that setting. */
static void refuses(const char *text, const char *part)
{
    etcd_strings *pairs = NULL;
    etcd_status status = etcd_config_overrides(text, "protocol", &pairs, &error);
    const char *message = error == NULL ? "" : etcd_error_message(error);
    CHECK(status == ETCD_ERR_INVALID_ARGUMENT && pairs == NULL && strstr(message, "ETCD_CLIENT_SETTINGS: ") == message &&
              strstr(message, part) && !strstr(message, "hush"),
          "refused with '%s': %s", part, message);
    etcd_strings_free(pairs);
    etcd_error_free(error);
    error = NULL;
}

static void test_pairs_are_split_at_semicolons_and_line_ends(void)
{
    static const char *const typed[] = {
        "v3_root=/app;protocol=v3",
        "v3_root=/app\r\n\r\nprotocol=v3\r\n",
        "v3_root=/app\rprotocol=v3",
        " ;; V3-Root = /app\t; PROTOCOL = 3 ;",
        "v3_root=/old;protocol=v3;v3_root=/app",
    };
    for (size_t i = 0; i < sizeof typed / sizeof *typed; i++) gives(typed[i], NULL, "v3_root|/app|protocol|v3|");
    gives(NULL, NULL, "");
    gives(" ;\r\n", "", "");
    gives("request_timeout=1m;quorum_reads=ON", NULL, "request_timeout|60s|quorum_reads|true|");
    gives("endpoints=a:1,b:2;ca_file=ca.pem", NULL, "endpoints|https://a:1,https://b:2|ca_file|ca.pem|");
    gives("username=ann;password.encoded=%20a%3B%22b%20%23%20c", NULL, "username|ann|password| a;\"b # c|");
    gives("username=ann;password=a'b#c==,\r\n", NULL, "username|ann|password|a'b#c==,|");
}

static void test_a_bad_pair_is_named_without_a_secret(void)
{
    refuses("v3_rot=/app", "'v3_rot'; the nearest is 'v3_root'");
    refuses("protocol=hush", "protocol: must be auto, v2 or v3");
    refuses("quorum_reads", "quorum_reads: has no value");
    refuses("password: hush", "'password...'");
    refuses("=hush", "no setting");
    refuses("v3_root=/app,password=hush", "v3_root: runs into");
    refuses("v3_root=/app password = hush", "v3_root: runs into");
    refuses("username=ann;password=a;hush", "after password");
    refuses("username=ann;password=a;hush=b", "after password");
    refuses("username=ann;password='hush", "password: begins with a quote");
    refuses("username=ann;password=a;#hush;ca_file=/ca.pem", "after password");
    refuses("username=ann;hush", "the pair after username");
    refuses("username=ann;password=a #hush", "password: has a comment");
    refuses("v3_root=\"/app\"", "v3_root: begins with a quote");
    refuses("v3_root= # none", "v3_root: has a comment");
    refuses("v3_root=/app,\nprotocol=v3", "v3_root: ends with a comma");
    refuses("'v3_root=/app'", "without quotes");
    refuses("# off; v3_root=/app", "comments");
    refuses("token=false,", "token: ends with a comma");
    refuses("receipts.encoded=no", "receipts: is encoded");
    refuses("endpoints=http://ann:hush;hush@a:1", "endpoints: must be");
    refuses("endpoints=http://ann:hush@a:1", "endpoints: has a login");
    refuses("endpoints=http://a:1/v2/keys", "endpoints: must not");
    refuses("cert_pem=hush", "cert_pem");
    refuses("headers=hush", "headers: ");
    refuses("password=hush", "password: belongs to a user");
    refuses("username=ann;token=hush", "token: ");
    refuses("key_file=key.pem", "key_file: ");
    refuses("ca_file=a.pem;ca_file=b.pem", "ca_file: is given twice");
    refuses("username=ann;password=hush\xff", "UTF-8");
}

static void test_the_program_keeps_its_own(void)
{
    etcd_strings *pairs = NULL;
    gives("v3_root=/app;protocol=v2", "endpoints,protocol", "v3_root|/app|");
    gives("username=ann;password=a", "username", "");
    gives("username=ann;password=a", "password", "");
    gives("token=a", "username", "");
    gives("cert_file=c.pem;key_file=k.pem;key_password=a", "cert_pem", "key_password|a|");
    gives("headers.X-A=1", NULL, "headers.x-a|1|");
    gives("headers.x-a=1;headers=", "headers.x-b", "");
    CHECK(etcd_config_overrides("", "nonsense", &pairs, NULL) == ETCD_ERR_INVALID_ARGUMENT, "an unknown name protects nothing");
    REFUSED("pairs", etcd_config_overrides("", NULL, NULL, &error));
}

static void test_tls_is_never_weakened(void)
{
    refuses("Insecure-Skip-Verify=YES", "insecure_skip_verify: could weaken TLS");
    refuses("server_name=other.test", "server_name: could weaken TLS");
    gives("insecure_skip_verify=false;server_name=", NULL, "");
    gives("ca_file=other.pem;system_roots=true", "ca_pem", "");
    gives("ca_file=other.pem", "system_roots", "");
    gives("ca_pem=", NULL, "ca_pem|(empty)|");
    gives("endpoints=https://a:1;ca_pem=", "ca_file", "");
    gives("ca_pem=;ca_file=", NULL, "ca_file|(empty)|");
    gives("ca_file=ca.pem;endpoints=http://a:1", "cert_file", "ca_file|ca.pem|");
}

int main(void)
{
    test_pairs_are_split_at_semicolons_and_line_ends();
    test_a_bad_pair_is_named_without_a_secret();
    test_the_program_keeps_its_own();
    test_tls_is_never_weakened();
    return checks_done();
}
