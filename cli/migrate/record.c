#include "record.h"

#include "../ctl/text.h"
#include "../failure.h"
#include "../output.h"
#include "../progress.h"
#include "memory.h"

#include <inttypes.h>
#include <stdlib.h>
#include <string.h>

char *record_prefix(const char *root, const char *source_cluster_id)
{
    /* The keys API sees neither form, and a user who is limited to the root may write the second. */
    return text_printf("%s%setcdc-migrate/%s", root, *root ? "//" : "", source_cluster_id);
}

char *record_text(const struct record *record)
{
    return text_printf("%" PRIx64 " %" PRIx64 " %" PRIx64 " %" PRIx64, record->modified_index, record->value_hash, record->name,
                       record->lasts_until);
}

struct record parse_record(const etcd_kv *kv)
{
    struct record record = {0};
    size_t length = 0;

    if (!kv) return record;
    const char *value = etcd_kv_value(kv, &length);
    char *text = copy_of(value, length), *next = text;
    record.modified_index = strtoull(next, &next, 16);
    record.value_hash = strtoull(next, &next, 16);
    record.name = strtoull(next, &next, 16);
    record.lasts_until = strtoull(next, &next, 16);

    char *expected = record_text(&record);
    bool is_valid = strcmp(text, expected) == 0;
    free(expected);
    free(text);
    if (!is_valid) refuse_record(kv);
    return record;
}

void refuse_record(const etcd_kv *kv)
{
    size_t length = 0;
    const char *key = etcd_kv_key(kv, &length);

    progress_end();
    fputs("etcdc: migrate: the v3 key ", stderr);
    escaped_bytes(stderr, key, length);
    fputs(" is no record of this version; delete it with etcdc ctl del\n", stderr);
    exit(EXIT_OTHER);
}
