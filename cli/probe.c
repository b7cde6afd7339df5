#define _POSIX_C_SOURCE 200809L

#include "probe.h"

#include "connection.h"

#include <pthread.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

static double now_ms(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec * 1e3 + (double)now.tv_nsec / 1e6;
}

/* A server whose leader is not in our member list belongs to another cluster. */
static bool is_of_another_cluster(const struct probe *probe)
{
    const char *leader = etcd_member_id(etcd_members_get(probe->leader, 0));

    if (!leader || !probe->members) return false;
    for (size_t i = 0; i < etcd_members_len(probe->members); i++) {
        const char *id = etcd_member_id(etcd_members_get(probe->members, i));
        /* A proxy lists itself, without an id. */
        if (strcmp(id, leader) == 0 || strcmp(id, "0") == 0) return false;
    }
    return true;
}

static void *ask(void *argument)
{
    struct probe *probe = argument;
    etcd_client *client = connect_to_member(probe->urls);

    if (client && etcd_client_version(client, probe->limit, &probe->version, &probe->error) == ETCD_OK) {
        probe->is_reachable = true;
        etcd_members_leader(client, probe->limit, &probe->leader, NULL);
        double start = now_ms();
        etcd_client_health(client, probe->limit, NULL, &probe->is_healthy, &probe->error);
        probe->latency_ms = now_ms() - start;
        probe->leads_elsewhere = is_of_another_cluster(probe);
        if (probe->leads_elsewhere) probe->is_reachable = probe->is_healthy = false;
    }
    etcd_client_close(client, 5000, NULL);
    etcd_client_free(client);
    return NULL;
}

void run_probes(struct probe *probes, size_t count)
{
    pthread_t *threads = calloc(count + 1, sizeof *threads);
    bool *has_thread = calloc(count + 1, sizeof *has_thread);

    for (size_t i = 0; i < count; i++) {
        /* A member that was added and never started has no address. */
        if (etcd_strings_len(probes[i].urls) == 0) continue;
        if (threads && has_thread) has_thread[i] = pthread_create(&threads[i], NULL, ask, &probes[i]) == 0;
        if (!has_thread || !has_thread[i]) ask(&probes[i]);
    }
    for (size_t i = 0; i < count; i++)
        if (threads && has_thread && has_thread[i]) pthread_join(threads[i], NULL);
    free(has_thread);
    free(threads);
}

void clear_probe(struct probe *probe)
{
    etcd_server_version_free(probe->version);
    etcd_members_free(probe->leader);
    etcd_error_free(probe->error);
}
