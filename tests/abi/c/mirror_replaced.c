/* What a mirror tells about itself, before and after its client has moved from FIRST_CLUSTER to the cluster in ETCD_ENDPOINTS. */
#include "refused.h"

int main(void)
{
    if (getenv("FIRST_CLUSTER") == NULL) bail_out("FIRST_CLUSTER is not set");
    etcd_client *client = client_of(getenv("FIRST_CLUSTER"));
    etcd_context *context = etcd_context_with_timeout_ms(NULL, PATIENCE_MS);
    etcd_mirror *mirror = NULL;
    int64_t revision = 0, started = now_ms();
    FINE(etcd_mirror_new(client, test_key(""), ETCD_STRLEN, &mirror, &error));
    FINE(etcd_mirror_changed(mirror, context, 0, &revision, &error));
    HARMLESS(etcd_mirror_replacements(mirror) == 0);

    /* The age has to grow for a constant to be told from it. */
    int64_t age_ms = 0;
    while (age_ms >= 0 && age_ms < 20 && etcd_context_status(context) == ETCD_OK) age_ms = etcd_mirror_age_ms(mirror);
    HARMLESS(age_ms >= 20 && age_ms <= now_ms() - started + 2);

    etcd_strings *endpoints = etcd_strings_new();
    FINE(etcd_strings_add(endpoints, getenv("ETCD_ENDPOINTS")));
    FINE(etcd_client_set_endpoints(client, endpoints, &error));
    FINE(etcd_mirror_changed(mirror, context, revision, NULL, &error));
    HARMLESS(etcd_mirror_replacements(mirror) == 1);

    etcd_strings_free(endpoints);
    etcd_mirror_free(mirror);
    etcd_context_free(context);
    FINE(etcd_client_close(client, PATIENCE_MS, &error));
    etcd_client_free(client);
    return checks_done();
}
