/* The library loaded by LoadLibrary, as plug-ins and other languages do: FreeLibrary leaves its threads something to stand on,
 * and a program may end beside them. */
#include "../c/check.h"

#include <process.h>
#include <windows.h>

/* Nothing of the library is named here but by GetProcAddress; it is not linked. */
static HMODULE library;
static etcd_client *client;
static etcd_watcher *watcher;

#define FUNCTION(name) ((__typeof__(name) *)symbol(#name))

static void (*symbol(const char *name))(void)
{
    FARPROC found = GetProcAddress(library, name);
    if (found == NULL) bail_out(name);
    return (void (*)(void))found;
}

static int is_loaded(void)
{
    return GetModuleHandleA("etcd_client.dll") != NULL;
}

static DWORD WINAPI watch(void *unused)
{
    (void)unused;
    (void)FUNCTION(etcd_watcher_next)(watcher, NULL, NULL, NULL);
    return 0;
}

static HANDLE start_a_watch(void)
{
    etcd_config *config = FUNCTION(etcd_config_new)();
    HANDLE thread;
    if (FUNCTION(etcd_config_add_endpoint)(config, getenv("ETCD_ENDPOINTS")) != ETCD_OK ||
        FUNCTION(etcd_client_new)(config, &client, NULL) != ETCD_OK ||
        FUNCTION(etcd_watcher_new)(client, "/never", NULL, &watcher, NULL) != ETCD_OK) bail_out("it cannot be used");
    FUNCTION(etcd_config_free)(config);
    /* Starts the library's own thread for sure. */
    etcd_future *future = FUNCTION(etcd_keys_get_async)(client, NULL, "/", NULL);
    if (FUNCTION(etcd_future_wait)(future, 30000) != ETCD_OK) bail_out("no answer");
    FUNCTION(etcd_future_free)(future);
    thread = CreateThread(NULL, 0, watch, NULL, 0, NULL);
    if (thread == NULL) bail_out("no thread");
    return thread;
}

/* What the program itself does: its exit code is 7 when all was as it should be. */
static int run(const char *way)
{
    HANDLE thread;
    library = LoadLibraryA("etcd_client.dll");
    if (library == NULL) bail_out("LoadLibrary");
    if (strcmp(way, "nothing called") == 0) return FreeLibrary(library) && !is_loaded() ? 7 : 8;
    thread = start_a_watch();
    if (strcmp(way, "ended while a watch runs") == 0) return 7;
    if (strcmp(way, "closed in order") == 0) {
        if (FUNCTION(etcd_client_close)(client, 10000, NULL) != ETCD_OK) return 8;
        if (WaitForSingleObject(thread, 10000) != WAIT_OBJECT_0) return 9;
        FUNCTION(etcd_client_free)(client);
    }
    /* The code must stay loaded while a thread runs it; a second call takes back what another part of the program may have got. */
    (void)FreeLibrary(library);
    (void)FreeLibrary(library);
    return is_loaded() ? 7 : 10;
}

int main(int count, char **arguments)
{
    static const char *const ways[] = {"nothing called", "closed in order", "unloaded while a watch runs", "ended while a watch runs"};
    size_t i;
    if (count > 1) return run(arguments[1]);
    for (i = 0; i < sizeof ways / sizeof *ways; i++) {
        char quoted[64];
        intptr_t ending;
        snprintf(quoted, sizeof quoted, "\"%s\"", ways[i]);
        ending = _spawnl(_P_WAIT, arguments[0], "unloading", quoted, (char *)NULL);
        CHECK(ending == 7, "%s: the program goes on and ends with its own exit code, 7 (it got %d)", ways[i], (int)ending);
    }
    return checks_done();
}
