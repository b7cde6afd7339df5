/* A queue for many workers. The create revision gives the order, and the worker whose delete succeeds owns the job. */
#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>

#define QUEUE "/example/kv-queue/"

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

/* Fails if a job with this id is waiting. */
static void push(etcd_client *client, const char *id, const char *job)
{
    etcd_kv_put_options *if_absent = etcd_kv_put_options_new();
    etcd_error *error = NULL;
    char key[200];

    snprintf(key, sizeof key, QUEUE "%s", id);
    etcd_kv_put_options_set_prev_revision(if_absent, 0);
    must(etcd_kv_put(client, NULL, key, ETCD_STRLEN, job, ETCD_STRLEN, if_absent, NULL, &error), "push", &error);
    etcd_kv_put_options_free(if_absent);
}

/* Returns false if another worker was faster. */
static bool claim(etcd_client *client, const etcd_kv *job)
{
    etcd_kv_delete_options *unchanged = etcd_kv_delete_options_new();
    etcd_error *error = NULL;
    size_t key_len;
    const char *key = etcd_kv_key(job, &key_len);

    etcd_kv_delete_options_set_prev_revision(unchanged, etcd_kv_mod_revision(job));
    etcd_status status = etcd_kv_delete(client, NULL, key, key_len, unchanged, NULL, &error);
    /* After an error with ETCD_MAYBE_APPLIED, the job may have left the queue. */
    if (status != ETCD_ERR_CONDITION) must(status, "claim", &error);
    etcd_error_free(error);
    etcd_kv_delete_options_free(unchanged);
    return status == ETCD_OK;
}

static void work_until_empty(etcd_client *client)
{
    etcd_kv_get_options *oldest = etcd_kv_get_options_new();
    etcd_kv_get_options_set_prefix(oldest, 1);
    etcd_kv_get_options_set_sort(oldest, ETCD_KV_CREATE_REVISION, 0);
    etcd_kv_get_options_set_limit(oldest, 1);

    for (bool is_empty = false; !is_empty;) {
        etcd_kv_response *response = NULL;
        etcd_error *error = NULL;
        must(etcd_kv_get(client, NULL, QUEUE, ETCD_STRLEN, oldest, &response, &error), "get", &error);
        const etcd_kv *job = etcd_kv_response_get(response, 0);
        is_empty = job == NULL;
        if (job && claim(client, job)) printf("took: %s\n", etcd_kv_value(job, NULL));
        etcd_kv_response_free(response);
    }
    etcd_kv_get_options_free(oldest);
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    push(client, "f3", "build");
    push(client, "07", "test");
    push(client, "a9", "deploy");
    work_until_empty(client);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
