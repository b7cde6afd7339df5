/* Mirrors: NULL arguments, calls inside a callback, and the order of frees. */
#include "refused.h"

static void test_null_arguments(etcd_client *client, etcd_mirror *mirror)
{
    etcd_mirror *other = NULL;
    REFUSED("mirror", etcd_mirror_new(client, "a", 1, NULL, &error));
    REFUSED("key", etcd_mirror_get(mirror, NULL, 0, NULL, NULL, &error));

    FINE(etcd_mirror_changed(mirror, NULL, 0, NULL, &error));
    FINE(etcd_mirror_get(mirror, test_key("small"), ETCD_STRLEN, NULL, NULL, &error));
    FINE(etcd_mirror_new(client, NULL, 0, &other, &error));
    etcd_mirror_free(other);
}

static void test_values(const etcd_mirror *mirror)
{
    char buffer[3] = "--";
    HARMLESS(etcd_mirror_value(mirror, NULL, 1, buffer, 2) == ETCD_MIRROR_FAILED);
    HARMLESS(etcd_mirror_value(mirror, "outside", ETCD_STRLEN, buffer, 2) == ETCD_MIRROR_FAILED);
    HARMLESS(etcd_mirror_value(mirror, test_key("none"), ETCD_STRLEN, buffer, 2) == ETCD_MIRROR_MISSING);
    HARMLESS(etcd_mirror_value(mirror, test_key("small"), ETCD_STRLEN, NULL, 2) == 1);
    HARMLESS(etcd_mirror_value(mirror, test_key("large"), ETCD_STRLEN, buffer, 2) == 4999 && strcmp(buffer, "--") == 0);
    HARMLESS(etcd_mirror_value(mirror, test_key("small"), ETCD_STRLEN, buffer, 1) == 1 && strcmp(buffer, "v-") == 0);
}

static void test_advice_in_other_words(etcd_mirror *mirror)
{
    etcd_error *refusal = NULL;
    INVALID(etcd_mirror_get(mirror, "outside", ETCD_STRLEN, NULL, NULL, &refusal));
    const char *python = etcd_error_message_in(refusal, ETCD_LANGUAGE_PYTHON);
    HARMLESS(strstr(etcd_error_detail_in(refusal, ETCD_LANGUAGE_GO), "or use KV.Get") != NULL);
    HARMLESS(strstr(python, "or use kv.get") != NULL);
    HARMLESS(strstr(etcd_error_message(refusal), "or use etcd_kv_get") != NULL);
    CHECK_TEXT(etcd_error_message(refusal), etcd_error_message_in(refusal, 99), "an unknown language is C");
    etcd_error_free(refusal);
}

static void use_mirror(void *mirror, const etcd_error *reason)
{
    (void)reason;
    FINE(etcd_mirror_get(mirror, test_key("small"), ETCD_STRLEN, NULL, NULL, &error));
    CHECK_STATUS(ETCD_ERR_WOULD_DEADLOCK, etcd_mirror_wait(mirror, NULL, -1, &error), &error, "a wait in a callback");
}

static void test_a_callback_may_read_but_not_wait(etcd_mirror *mirror)
{
    etcd_context *context = etcd_context_new(NULL);
    etcd_queue *queue = etcd_queue_new();
    FINE(etcd_context_on_end(context, queue, use_mirror, mirror, NULL));
    etcd_context_cancel(context);
    HARMLESS(etcd_queue_poll(queue, 60000, 1) == 1);
    etcd_context_free(context);
    etcd_queue_free(queue);
}

int main(void)
{
    static char value[5000];
    etcd_client *client = test_client();
    etcd_kv_response *copied = NULL, *shared = NULL;
    etcd_mirror *mirror = NULL;
    memset(value, 'v', sizeof value - 1);
    FINE(etcd_mirror_new(client, test_key(""), ETCD_STRLEN, &mirror, &error));
    HARMLESS(kv_round_trip(client, test_key("small"), "v") && kv_round_trip(client, test_key("large"), value));
    test_null_arguments(client, mirror);
    test_a_callback_may_read_but_not_wait(mirror);

    FINE(etcd_mirror_wait(mirror, NULL, -1, &error));
    test_values(mirror);
    test_advice_in_other_words(mirror);
    FINE(etcd_mirror_get(mirror, test_key("small"), ETCD_STRLEN, NULL, &copied, &error));
    FINE(etcd_mirror_get(mirror, test_key("large"), ETCD_STRLEN, NULL, &shared, &error));
    remove_test_kvs(client);
    FINE(etcd_mirror_wait(mirror, NULL, -1, &error));
    FINE(etcd_client_close(client, 60000, &error));
    HARMLESS(etcd_mirror_value(mirror, test_key("small"), ETCD_STRLEN, NULL, 0) == ETCD_MIRROR_FAILED);
    etcd_client_free(client);
    etcd_mirror_free(mirror);
    CHECK_TEXT("v", etcd_kv_value(etcd_kv_response_get(copied, 0), NULL), "a value from a freed mirror");
    HARMLESS(strcmp(value, etcd_kv_value(etcd_kv_response_get(shared, 0), NULL)) == 0);
    etcd_kv_response_free(copied);
    etcd_kv_response_free(shared);
    return checks_done();
}
