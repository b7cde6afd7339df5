/* What a client finds around it on Windows: names, name servers, the environment's proxies, paths of files, sockets that are
 * not there, and TLS on what the system offers. Also the version that Windows finds in the DLL. */
#include "name_server.h"

static const char ANSWER[] = "HTTP/1.1 200 OK\r\nX-Etcd-Index: 1\r\nContent-Type: application/json\r\nConnection: close\r\n\r\n"
                             "{\"action\":\"get\",\"node\":{\"key\":\"/a\",\"value\":\"one\",\"modifiedIndex\":1,\"createdIndex\":1}}";

static etcd_error *error;

/* The status of a get at one endpoint, of the endpoint itself where it stands in a cluster error; its message is copied. */
static etcd_status get_from(const char *endpoint, char *message, size_t size)
{
    etcd_client *client = client_over_v2(endpoint, 10000);
    etcd_status status = etcd_keys_get(client, NULL, "/a", NULL, NULL, &error);
    const etcd_error *cause = etcd_error_list_len(error) > 0 ? etcd_error_list_get(error, 0) : error;
    const char *text = etcd_error_message(cause);
    if (cause != NULL) status = etcd_error_status(cause);
    snprintf(message, size, "%s", text == NULL ? "" : text);
    etcd_error_free(error);
    error = NULL;
    etcd_client_free(client);
    return status;
}

static void names(void)
{
    char url[64], message[512];
    test_server server;
    server_answer(&server, ANSWER);
    snprintf(url, sizeof url, "http://localhost%s", strrchr(server.url, ':'));
    CHECK(get_from(url, message, sizeof message) == ETCD_OK, "localhost is found %s", message);
    CHECK(get_from("http://no-such-host.invalid:2379", message, sizeof message) == ETCD_ERR_DNS, "no such host: %s", message);
    server_stop(&server);
    server_bind(&server);
    CHECK(get_from(server.url, message, sizeof message) == ETCD_ERR_CONNECT, "refused: %s", message);
    close_socket(server.fd);
}

static void unix_sockets(void)
{
    char message[512];
    CHECK(get_from("unix:///run/etcd.sock", message, sizeof message) == ETCD_ERR_UNSUPPORTED, "a unix socket: %s", message);
}

static void proxies(void)
{
    char message[512];
    test_server proxy;
    server_answer(&proxy, ANSWER);
    SetEnvironmentVariableA("NO_PROXY", NULL);
    SetEnvironmentVariableA("HTTP_PROXY", proxy.url);
    CHECK(get_from("http://etcd.invalid:2379", message, sizeof message) == ETCD_OK, "the proxy of HTTP_PROXY answers %s", message);
    SetEnvironmentVariableA("NO_PROXY", "etcd.invalid");
    CHECK(get_from("http://etcd.invalid:2379", message, sizeof message) == ETCD_ERR_DNS, "not with NO_PROXY: %s", message);
    SetEnvironmentVariableA("HTTP_PROXY", NULL);
    SetEnvironmentVariableA("NO_PROXY", NULL);
    server_stop(&proxy);
}

static void discovery(void)
{
    etcd_strings *servers = etcd_strings_new(), *endpoints = NULL;
    etcd_context *patience = etcd_context_with_timeout_ms(NULL, 10000);
    etcd_status status;
    name_server server;

    name_server_start(&server);
    if (etcd_strings_add(servers, server.address) != ETCD_OK) bail_out("no list");
    CHECK_STATUS(ETCD_OK, etcd_discover_srv_at(NULL, servers, "etcd.test", NULL, &endpoints, &error), &error, "a name server of one's own");
    CHECK_TEXT("http://one.etcd.test:2379", etcd_strings_get(endpoints, 0), "the endpoint");
    etcd_strings_free(endpoints);
    etcd_strings_free(servers);
    name_server_stop(&server);

    /* What the machine's own name servers know of it, if it has any, is nothing. */
    status = etcd_discover_srv(patience, "etcd.invalid", NULL, &endpoints, &error);
    CHECK(status == ETCD_ERR_DNS || status == ETCD_ERR_DEADLINE_EXCEEDED, "the system's: %s", etcd_error_message(error));
    etcd_error_free(error);
    error = NULL;
    etcd_context_free(patience);
}

static etcd_status get_over_tls(const char *endpoint, const char *ca_file, int is_checked)
{
    etcd_config *config = etcd_config_new();
    etcd_client *client = NULL;
    etcd_status status = etcd_config_add_endpoint(config, endpoint);
    if (status == ETCD_OK && ca_file != NULL) status = etcd_config_add_ca_file(config, ca_file);
    if (status == ETCD_OK && !is_checked) status = etcd_config_set_insecure_skip_verify(config, 1);
    if (status == ETCD_OK) status = etcd_client_new(config, &client, &error);
    if (status == ETCD_OK) status = etcd_client_sync(client, NULL, &error);
    if (etcd_error_list_len(error) > 0) status = etcd_error_status(etcd_error_list_get(error, 0));
    if (status != ETCD_OK) printf("# %s\n", etcd_error_message(error));
    etcd_error_free(error);
    error = NULL;
    etcd_client_free(client);
    etcd_config_free(config);
    return status;
}

/* tests/install/targets/windows-programs starts an etcd behind TLS; the certificate of its authority is put into ca.pem. */
static void tls(const char *endpoint)
{
    static const wchar_t name[] = L"autorit\u00e9.pem";
    if (!CopyFileW(L"ca.pem", name, FALSE)) bail_out("ca.pem cannot be copied");
    CHECK(get_over_tls(endpoint, "autorit\xc3\xa9.pem", 1) == ETCD_OK, "a path is UTF-8, and what it names is trusted");
    CHECK(get_over_tls(endpoint, NULL, 1) == ETCD_ERR_TLS, "the system's authorities do not know the test's");
    CHECK(get_over_tls(endpoint, NULL, 0) == ETCD_OK, "unless nothing is checked");
    DeleteFileW(name);
}

static void home_folder(const char *endpoint)
{
    char here[MAX_PATH];
    if (!GetCurrentDirectoryA(sizeof here, here) || !SetEnvironmentVariableA("USERPROFILE", here)) bail_out("no home folder");
    CHECK(get_over_tls(endpoint, "~/ca.pem", 1) == ETCD_OK, "~/ is the home folder");
    CHECK(get_over_tls(endpoint, "~\\ca.pem", 1) == ETCD_OK, "and so is ~\\");
}

/* Installers and crash dumps read this. */
static void file_version(void)
{
    static DWORD resource[1024];
    void *value = NULL;
    const VS_FIXEDFILEINFO *fixed;
    UINT size = 0;

    if (!GetFileVersionInfoA("etcd_client.dll", 0, sizeof resource, resource)) bail_out("the DLL has no version resource");
    if (!VerQueryValueA(resource, "\\", &value, &size)) bail_out("the resource has no numbers");
    fixed = value;
    CHECK(HIWORD(fixed->dwFileVersionMS) == ETCD_CLIENT_VERSION_MAJOR, "the major version");
    CHECK(LOWORD(fixed->dwFileVersionMS) == ETCD_CLIENT_VERSION_MINOR, "the minor version");
    CHECK(HIWORD(fixed->dwFileVersionLS) == ETCD_CLIENT_VERSION_PATCH, "the patch version");
    if (!VerQueryValueA(resource, "\\StringFileInfo\\040904B0\\FileVersion", &value, &size)) bail_out("the resource has no text");
    CHECK_TEXT(etcd_version(), value, "the version as text");
}

int main(void)
{
    file_version();
    names();
    unix_sockets();
    proxies();
    discovery();
    if (getenv("ETCD_TLS_ENDPOINT") == NULL) bail_out("ETCD_TLS_ENDPOINT is not set");
    tls(getenv("ETCD_TLS_ENDPOINT"));
    home_folder(getenv("ETCD_TLS_ENDPOINT"));
    return checks_done();
}
