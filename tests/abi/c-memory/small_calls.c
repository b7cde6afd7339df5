/* Calls that need no large allocation succeed while there is no memory for one, however much their connection carries. */
#include "../c/check.h"

#include <stdatomic.h>

#define VALUE_LEN 30000
#define REFUSED_FROM ((size_t)128 << 10)
#define READS 100

static atomic_bool is_scarce;
static char value[VALUE_LEN];

/* The library's allocations come here too. */
void *malloc(size_t size)
{
    /* Unlike malloc, this is still the function of the C library. */
    return is_scarce && size >= REFUSED_FROM ? NULL : aligned_alloc(16, size);
}

int main(void)
{
    etcd_client *client = test_client();
    const char *key = test_key("value");
    int failures = 0;
    if (etcd_kv_put(client, NULL, key, ETCD_STRLEN, value, sizeof value, NULL, NULL, NULL) != ETCD_OK) bail_out("no etcd");
    is_scarce = true;
    for (int number = 0; number < READS; number++) {
        if (etcd_kv_get(client, NULL, key, ETCD_STRLEN, NULL, NULL, NULL) != ETCD_OK) failures++;
    }
    is_scarce = false;
    CHECK(failures == 0, "%d of %d small reads have failed", failures, READS);
    remove_test_kvs(client);
    close_and_free(client);
    return checks_done();
}
