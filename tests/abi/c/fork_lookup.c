/* The C library holds locks while it looks up a name, and a child that is forked then could never take them. This program has a
 * getaddrinfo of its own, whose lock is held long enough for most forks to meet it. */
#define _GNU_SOURCE
#include "stress.h"

#include <dlfcn.h>
#include <netdb.h>
#include <semaphore.h>

enum { FORKS = 40 };

static const char SILENT_NAME[] = "silent.invalid";

static const char *colon_and_port;
static pthread_mutex_t resolver = PTHREAD_MUTEX_INITIALIZER;
static sem_t has_begun, is_answered, stop;

int getaddrinfo(const char *name, const char *service, const struct addrinfo *hints, struct addrinfo **found)
{
    const struct timespec work = {0, 2L * 1000 * 1000};
    typeof(getaddrinfo) *original;
    sem_post(&has_begun);
    if (strcmp(name, SILENT_NAME) == 0) {
        sem_wait(&is_answered);
        return EAI_AGAIN;
    }
    pthread_mutex_lock(&resolver);
    nanosleep(&work, NULL);
    pthread_mutex_unlock(&resolver);
    *(void **)&original = dlsym(RTLD_NEXT, "getaddrinfo");
    return original("127.0.0.1", service, hints, found);
}

/* Asks etcd for its version with a new client, which has to look up the name. */
static int reaches(const char *name)
{
    char url[128];
    etcd_client *client;
    etcd_server_version *version = NULL;
    etcd_status status;
    (void)snprintf(url, sizeof url, "http://%s%s", name, colon_and_port);
    client = client_with_timeout(url, 10000);
    status = etcd_client_version(client, NULL, &version, NULL);
    etcd_server_version_free(version);
    etcd_client_free(client);
    return status == ETCD_OK;
}

static void *keep_connecting(void *unused)
{
    while (sem_trywait(&stop) != 0) (void)reaches("localhost");
    return unused;
}

static void *ask_the_silent_server(void *unused)
{
    (void)reaches(SILENT_NAME);
    return unused;
}

static int every_child_connects(void)
{
    pthread_t thread;
    int ending = 0;
    if (pthread_create(&thread, NULL, keep_connecting, NULL) != 0) bail_out("no thread");
    sem_wait(&has_begun);
    for (int i = 0; i < FORKS && ending == 0; i++) {
        const pid_t child = fork();
        if (child == 0) _exit(reaches("localhost") ? 0 : 1);
        ending = ending_of(child);
    }
    sem_post(&stop);
    pthread_join(thread, NULL);
    return ending == 0;
}

static int forks_go_on(void)
{
    pthread_t thread;
    int64_t start, taken;
    if (pthread_create(&thread, NULL, ask_the_silent_server, NULL) != 0) bail_out("no thread");
    sem_wait(&has_begun);
    start = now_ms();
    for (int i = 0; i < FORKS; i++) {
        const pid_t child = fork();
        if (child == 0) _exit(0);
        (void)ending_of(child);
    }
    taken = now_ms() - start;
    sem_post(&is_answered);
    pthread_join(thread, NULL);
    /* If each fork waited as long as the first, they would take twice this. */
    return taken < 5000;
}

static int run(const char *way)
{
    if (sem_init(&has_begun, 0, 0) != 0 || sem_init(&is_answered, 0, 0) != 0 || sem_init(&stop, 0, 0) != 0) bail_out("no semaphore");
    if (strcmp(way, "busy") == 0) return every_child_connects() ? 0 : 1;
    return forks_go_on() ? 0 : 1;
}

int main(int count, char **arguments)
{
    const char *endpoints = getenv("ETCD_ENDPOINTS");
    if (endpoints == NULL) bail_out("ETCD_ENDPOINTS is not set");
    colon_and_port = strrchr(endpoints, ':');
    if (count > 1) return run(arguments[1]);
    CHECK(ending_of(start_again("busy", 120)) == 0, "every child that is forked beside lookups can connect");
    CHECK(ending_of(start_again("silent", 120)) == 0, "a name server that does not answer holds up only the first fork, and briefly");
    return checks_done();
}
