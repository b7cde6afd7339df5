/* What docs/guide/from-v2-clients.md calls of cetcd 0.0.5 (https://github.com/shafreeck/cetcd). */
#ifndef TESTS_DOCS_PEERS_CETCD_H
#define TESTS_DOCS_PEERS_CETCD_H

#include <stddef.h>
#include <stdint.h>
#include <stdio.h>

enum { ETCD_SET, ETCD_GET, ETCD_UPDATE, ETCD_CREATE, ETCD_DELETE, ETCD_EXPIRE, ETCD_CAS, ETCD_CAD };

typedef struct {
    void **elements;
    size_t count, capacity;
} cetcd_array;

typedef struct {
    int ecode;
    char *message, *cause;
    uint64_t index;
} cetcd_error;

typedef struct cetcd_response_node {
    cetcd_array *nodes;
    char *key, *value;
    int dir;
    uint64_t expiration;
    int64_t ttl;
    uint64_t modified_index, created_index;
} cetcd_response_node;

typedef struct {
    cetcd_error *err;
    int action;
    cetcd_response_node *node, *prev_node;
    uint64_t etcd_index, raft_index, raft_term;
} cetcd_response;

typedef struct {
    cetcd_array *addresses;
} cetcd_client;

typedef struct cetcd_watcher cetcd_watcher;
typedef unsigned long cetcd_watch_id;
typedef int (*cetcd_watcher_callback)(void *userdata, cetcd_response *response);

int cetcd_array_init(cetcd_array *array, size_t capacity);
int cetcd_array_append(cetcd_array *array, void *element);
void *cetcd_array_get(cetcd_array *array, size_t index);
size_t cetcd_array_size(cetcd_array *array);
int cetcd_array_destroy(cetcd_array *array);

void cetcd_client_init(cetcd_client *client, cetcd_array *addresses);
void cetcd_client_destroy(cetcd_client *client);
void cetcd_client_sync_cluster(cetcd_client *client);
void cetcd_setup_user(cetcd_client *client, const char *user, const char *password);
void cetcd_setup_tls(cetcd_client *client, const char *authority, const char *certificate, const char *key);

cetcd_response *cetcd_get(cetcd_client *client, const char *key);
cetcd_response *cetcd_lsdir(cetcd_client *client, const char *key, int sort, int recursive);
cetcd_response *cetcd_set(cetcd_client *client, const char *key, const char *value, uint64_t ttl);
cetcd_response *cetcd_cmp_and_swap_by_index(cetcd_client *client, const char *key, const char *value, uint64_t prev, uint64_t ttl);
void cetcd_response_release(cetcd_response *response);

cetcd_watcher *cetcd_watcher_create(cetcd_client *client, const char *key, uint64_t index, int recursive, int once,
                                    cetcd_watcher_callback callback, void *userdata);
int cetcd_add_watcher(cetcd_array *watchers, cetcd_watcher *watcher);
cetcd_watch_id cetcd_multi_watch_async(cetcd_client *client, cetcd_array *watchers);
int cetcd_multi_watch_async_stop(cetcd_client *client, cetcd_watch_id id);

#endif
