/* Runs a job unless another machine is running it. The result is stored only if the lock is still held. */
#include <etcd_client.h>

#include <stdio.h>
#include <stdlib.h>

/* Exits on failure. Takes the error's address, because C may evaluate that argument before the call that sets the error. */
static void must(etcd_status status, const char *what, etcd_error *const *error)
{
    if (status == ETCD_OK) return;
    fprintf(stderr, "%s: %s: %s\n", what, etcd_status_name(status), error ? etcd_error_message(*error) : etcd_status_text(status));
    exit(EXIT_FAILURE);
}

static etcd_status run_job(etcd_client *client, const etcd_lock *lock, etcd_error **error)
{
    etcd_kv_put_options *fenced = etcd_kv_put_options_new();

    for (int step = 1; step <= 2 && etcd_lock_status(lock) == ETCD_OK; step++) printf("step %d\n", step);

    /* This process can be paused after any check, so etcd checks the lock again, atomically with the write. */
    etcd_kv_put_options_set_lock(fenced, lock);
    etcd_status status = etcd_kv_put(client, NULL, "/example/report", ETCD_STRLEN, "done", ETCD_STRLEN, fenced, NULL, error);
    etcd_kv_put_options_free(fenced);
    return status;
}

int main(void)
{
    etcd_client *client = NULL;
    etcd_lock *lock = NULL;
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    etcd_status status = etcd_client_try_lock(client, NULL, "/example/nightly", ETCD_STRLEN, NULL, 0, 30000, &lock, &error);
    if (status == ETCD_OK) status = run_job(client, lock, &error);
    etcd_lock_free(lock);

    if (status == ETCD_OK) puts("the result is stored");
    else if (status == ETCD_ERR_LOCKED) puts("another machine runs the job");
    else fprintf(stderr, "the job failed: %s\n", etcd_error_message(error));
    etcd_error_free(error);

    must(etcd_client_close(client, 30000, &error), "close", &error); /* waits for the release */
    etcd_client_free(client);
    return status == ETCD_OK || status == ETCD_ERR_LOCKED ? EXIT_SUCCESS : EXIT_FAILURE;
}
