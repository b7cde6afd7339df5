/* Moves money between two accounts: both change, or neither does, whatever other programs do meanwhile. */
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

struct transfer {
    const char *from, *to;
    long long amount;
    bool is_covered;
};

static etcd_status read_balance(etcd_kv_stm *stm, const etcd_context *context, const char *account, long long *balance)
{
    etcd_kv_response *response = NULL;
    etcd_status status = etcd_kv_stm_get(stm, context, account, ETCD_STRLEN, &response, NULL);
    const etcd_kv *kv = etcd_kv_response_get(response, 0);

    *balance = kv ? strtoll(etcd_kv_value(kv, NULL), NULL, 10) : 0;
    etcd_kv_response_free(response);
    return status;
}

static etcd_status write_balance(etcd_kv_stm *stm, const char *account, long long balance)
{
    char text[24];
    snprintf(text, sizeof text, "%lld", balance);
    return etcd_kv_stm_put(stm, account, ETCD_STRLEN, text, ETCD_STRLEN, NULL);
}

/* Runs again if somebody changes an account between its reads and the commit. */
static etcd_status move_money(void *user_data, etcd_kv_stm *stm, const etcd_context *context)
{
    struct transfer *transfer = user_data;
    long long from = 0, to = 0;

    etcd_status status = read_balance(stm, context, transfer->from, &from);
    if (status == ETCD_OK) status = read_balance(stm, context, transfer->to, &to);
    transfer->is_covered = from >= transfer->amount;
    if (status != ETCD_OK || !transfer->is_covered) return status;

    status = write_balance(stm, transfer->from, from - transfer->amount);
    return status == ETCD_OK ? write_balance(stm, transfer->to, to + transfer->amount) : status;
}

int main(void)
{
    struct transfer transfer = {"/example/alice", "/example/bob", 60, false};
    etcd_client *client = NULL;
    etcd_error *error = NULL;

    must(etcd_client_from_env(&client, &error), "client", &error);
    must(etcd_kv_put(client, NULL, transfer.from, ETCD_STRLEN, "100", ETCD_STRLEN, NULL, NULL, &error), "put", &error);
    for (int i = 0; i < 2; i++) {
        must(etcd_kv_transact(client, NULL, NULL, move_money, &transfer, NULL, &error), "transfer", &error);
        printf("%lld from alice to bob: %s\n", transfer.amount, transfer.is_covered ? "done" : "not covered");
    }

    must(etcd_kv_delete(client, NULL, transfer.from, ETCD_STRLEN, NULL, NULL, &error), "delete", &error);
    must(etcd_kv_delete(client, NULL, transfer.to, ETCD_STRLEN, NULL, NULL, &error), "delete", &error);
    etcd_client_free(client);
    return EXIT_SUCCESS;
}
