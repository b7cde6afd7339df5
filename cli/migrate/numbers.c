#include "numbers.h"

#include "../ctl/text.h"
#include "../failure.h"
#include "../output.h"
#include "../progress.h"
#include "memory.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

char *text_of_numbers(const uint64_t *numbers, size_t count)
{
    char *text = text_printf("%" PRIx64, numbers[0]);

    for (size_t i = 1; i < count; i++) {
        char *longer = text_printf("%s %" PRIx64, text, numbers[i]);
        free(text);
        text = longer;
    }
    return text;
}

static _Noreturn void refuse_record(const etcd_kv *kv)
{
    size_t length = 0;
    const char *key = etcd_kv_key(kv, &length);

    progress_end();
    fputs("etcdc: migrate: the v3 key ", stderr);
    escaped_bytes(stderr, key, length);
    fputs(" is no record of this version; delete it with etcdc ctl del\n", stderr);
    exit(EXIT_OTHER);
}

void parse_numbers(const etcd_kv *kv, uint64_t *numbers, size_t least, size_t most)
{
    size_t length = 0;
    const char *value = etcd_kv_value(kv, &length);
    char *text = copy_of(value, length);
    char *next = text;
    size_t count = 0;

    while (count < least || (count < most && *next)) numbers[count++] = strtoull(next, &next, 16);

    char *expected = text_of_numbers(numbers, count);
    bool is_valid = strcmp(text, expected) == 0;
    free(expected);
    free(text);
    if (!is_valid) refuse_record(kv);
}
