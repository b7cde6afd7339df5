/* Keeps a key in etcd while the program runs. After a crash, the key expires within 10 seconds. */
#include <etcd_client.h>
#include <stdio.h>
#include <stdlib.h>

int main(void)
{
    etcd_client *client = NULL;
    etcd_registration *service = NULL;
    etcd_kv_response *result = NULL;
    etcd_error *error = NULL;
    etcd_status status = etcd_client_from_env(&client, &error);

    if (status == ETCD_OK)
        status = etcd_registration_new(client, "services/web/1", ETCD_STRLEN, "10.0.0.7:80", ETCD_STRLEN,
                                       10000, &service, &error);
    if (status == ETCD_OK) status = etcd_registration_wait(service, NULL, &error); /* until etcd has the key */

    if (status == ETCD_OK) status = etcd_kv_get(client, NULL, "services/web/1", ETCD_STRLEN, NULL, &result, &error);
    const etcd_kv *found = etcd_kv_response_get(result, 0);
    if (found != NULL) printf("serving at %s\n", etcd_kv_value(found, NULL));

    if (status == ETCD_OK) status = etcd_registration_close(service, NULL, &error); /* deletes the key */

    if (status != ETCD_OK) fprintf(stderr, "%s\n", etcd_error_message(error));
    etcd_error_free(error);
    etcd_kv_response_free(result);
    etcd_registration_free(service);
    etcd_client_free(client);
    return status == ETCD_OK ? EXIT_SUCCESS : EXIT_FAILURE;
}
