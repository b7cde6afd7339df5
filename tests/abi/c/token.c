/* Tokens that were issued elsewhere: for a running client, and from the environment. Auth is off and the user is gone at the end, so
 * that other programs can use the same etcd. */
#include "refused.h"
#include "server.h"

enum { TOKEN_SIZE = 1024 };

static const char loopback[] = "http://127.0.0.1:";
static uint16_t port;

/* The library never shows its own token, so this one comes from etcd's HTTP gateway. */
static void log_in(const char *password, char token[TOKEN_SIZE])
{
    struct sockaddr_in address = {.sin_family = AF_INET};
    char body[128], response[4096] = {};
    size_t length = 0;
    ssize_t count;
    int fd = socket(AF_INET, SOCK_STREAM, 0);

    address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
    address.sin_port = htons(port);
    if (fd < 0 || connect(fd, (struct sockaddr *)&address, sizeof address) != 0) bail_out("no connection to etcd");
    snprintf(body, sizeof body, "{\"name\":\"root\",\"password\":\"%s\"}", password);
    dprintf(fd, "POST /v3/auth/authenticate HTTP/1.0\r\nHost: 127.0.0.1\r\nContent-Length: %zu\r\n\r\n%s", strlen(body), body);
    while ((count = read(fd, response + length, sizeof response - 1 - length)) > 0) length += (size_t)count;
    close(fd);
    const char *field = strstr(response, "\"token\"");
    CHECK(field != NULL && sscanf(field, "\"token\": \"%1023[^\"]", token) == 1, "etcd issues a token");
}

/* `password` is that of root, or NULL for no login by the program. */
static etcd_client *client_from_env(const char *password)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;

    etcd_config_set_protocol(config, ETCD_PROTOCOL_V3);
    etcd_config_set_request_timeout_ms(config, 60000);
    if (password != NULL) etcd_config_set_credentials(config, "root", password);
    FINE(etcd_config_read_env(config, NULL, &error));
    FINE(etcd_client_new(config, &client, &error));
    etcd_config_free(config);
    return client;
}

/* Returns 0 for a read that succeeds, -1 for one that got no answer, and otherwise the code of etcd's refusal. */
static int32_t refusal_of(etcd_client *client)
{
    etcd_error *failure = NULL;
    etcd_status status = etcd_kv_get(client, NULL, test_key("k"), ETCD_STRLEN, NULL, NULL, &failure);
    int32_t code = etcd_error_api_code(failure);

    etcd_error_free(failure);
    return status != ETCD_OK && code == 0 ? -1 : code;
}

static void test_the_variable(const char *token)
{
    setenv("ETCDCTL_AUTH_JWT_TOKEN", token, 1);
    etcd_client *client = client_from_env(NULL);
    CHECK(refusal_of(client) == 0, "the variable is the token of a client without a login");
    etcd_client_free(client);

    setenv("ETCDCTL_AUTH_JWT_TOKEN", "stale.1", 1);
    client = client_from_env("first");
    CHECK(refusal_of(client) == 0, "it does not displace the program's login");
    etcd_client_free(client);
    client = client_from_env(NULL);
    CHECK(refusal_of(client) == ETCD_API_INVALID_AUTH_TOKEN, "a stale one is refused where etcd has authentication");
    etcd_client_free(client);
    setenv("ETCDCTL_USER", "root:first", 1);
    client = client_from_env(NULL);
    CHECK(refusal_of(client) == 0, "it does not displace the login of ETCDCTL_USER");
    etcd_client_free(client);
    unsetenv("ETCDCTL_USER");
    unsetenv("ETCDCTL_AUTH_JWT_TOKEN");
}

static void test_a_running_client(etcd_client *client, char token[TOKEN_SIZE])
{
    HARMLESS(refusal_of(client) == ETCD_API_USER_EMPTY);
    FINE(etcd_client_set_token(client, token, &error));
    HARMLESS(refusal_of(client) == 0);
    REFUSED("token", etcd_client_set_token(client, "Bearer a.1", &error));
    CHECK(refusal_of(client) == 0, "a refused token changes nothing");

    /* A new password ends the user's tokens. */
    FINE(etcd_auth_user_change_password(client, NULL, "root", "second", &error));
    HARMLESS(refusal_of(client) == ETCD_API_INVALID_AUTH_TOKEN);
    log_in("second", token);
    FINE(etcd_client_set_token(client, token, &error));
    HARMLESS(refusal_of(client) == 0);
    FINE(etcd_client_set_token(client, NULL, &error));
    HARMLESS(refusal_of(client) == ETCD_API_USER_EMPTY);
}

int main(void)
{
    const char *url = getenv("ETCD_ENDPOINTS");
    char token[TOKEN_SIZE] = "";

    if (url == NULL || strncmp(url, loopback, strlen(loopback)) != 0) {
        puts("# SKIPPED: token: ETCD_ENDPOINTS is not a private etcd without TLS");
        return checks_done();
    }
    port = (uint16_t)strtol(url + strlen(loopback), NULL, 10);
    etcd_client *client = client_from_env(NULL);
    FINE(etcd_auth_user_add(client, NULL, "root", "first", &error));
    FINE(etcd_auth_enable(client, NULL, &error));
    log_in("first", token);
    test_the_variable(token);
    test_a_running_client(client, token);

    etcd_client *root = client_from_env("second");
    FINE(etcd_auth_disable(root, NULL, &error));
    FINE(etcd_auth_user_remove(client, NULL, "root", &error));
    close_and_free(root);
    close_and_free(client);

    setenv("ETCDCTL_AUTH_JWT_TOKEN", "stale.1", 1);
    client = client_from_env(NULL);
    CHECK(refusal_of(client) == 0, "the variable does no harm where etcd has no authentication");
    close_and_free(client);
    return checks_done();
}
