#include "transaction.h"

#include "../ctl/text.h"
#include "../failure.h"
#include "envelope.h"
#include "inheritance.h"
#include "leases.h"
#include "renumber.h"
#include "ttl_record.h"

#include <stdlib.h>
#include <string.h>

/* The v3 keys of a slot. */
struct keys {
    char *copy, *record;
    char *ttl_record;   /* NULL = it is a file */
    char *obstacle;     /* NULL = there can be none */
    char *obstacle_end; /* NULL = it is one key */
    size_t obstacle_length;
};

static struct keys keys_of(const struct migration *migration, const struct slot *slot)
{
    char *path = copy_path(slot), *other = other_kind_path(slot);
    struct keys keys = {.copy = text_printf("%s%s", migration->root, path), .record = text_printf("%s%s", migration->records, slot->entry.path)};

    if (is_directory(path) && !slot->entry.exists) {
        keys.obstacle = text_printf("%s", keys.copy);
        keys.obstacle_length = strlen(keys.obstacle) + 1; /* with its NUL, it is the first key after the marker */
        keys.obstacle_end = text_printf("%s%s0", migration->root, other);
    } else if (slot->entry.exists && *other) {
        keys.obstacle = text_printf("%s%s", migration->root, other);
        keys.obstacle_length = strlen(keys.obstacle);
        if (!is_directory(path)) keys.obstacle_end = text_printf("%s0", keys.copy);
    }
    if (is_directory(path)) keys.ttl_record = ttl_record_key(migration, path);
    free(path);
    free(other);
    return keys;
}

static void free_keys(struct keys *keys)
{
    free(keys->copy);
    free(keys->record);
    free(keys->ttl_record);
    free(keys->obstacle);
    free(keys->obstacle_end);
}

static void built(etcd_status status)
{
    must(status, "migrate");
}

static void add_reads(etcd_kv_txn *txn, const struct keys *keys)
{
    built(etcd_kv_txn_get(txn, keys->record, ETCD_STRLEN, NULL));
    built(etcd_kv_txn_get(txn, keys->copy, ETCD_STRLEN, NULL));
    if (!keys->obstacle) return;

    etcd_kv_get_options *how = must_have(etcd_kv_get_options_new());
    built(etcd_kv_get_options_set_keys_only(how, 1));
    built(etcd_kv_get_options_set_limit(how, 1));
    if (keys->obstacle_end) built(etcd_kv_get_options_set_range_end(how, keys->obstacle_end, ETCD_STRLEN));
    built(etcd_kv_txn_get(txn, keys->obstacle, keys->obstacle_length, how));
    etcd_kv_get_options_free(how);
}

static const etcd_kv *next_kv(const struct batch *batch, size_t *part)
{
    return etcd_kv_response_get(etcd_kv_response_part(batch->state, (*part)++), 0);
}

static etcd_status read_once(const struct migration *migration, struct batch *batch, bool *has_other_names, etcd_error **error)
{
    etcd_kv_txn *txn = must_have(etcd_kv_txn_new());
    bool reads_obstacle[MAX_SLOTS] = {0};

    for (size_t i = 0; i < batch->count; i++) {
        struct keys keys = keys_of(migration, &batch->slots[i]);
        add_reads(txn, &keys);
        reads_obstacle[i] = keys.obstacle != NULL;
        free_keys(&keys);
    }
    etcd_kv_response_free(batch->state);
    etcd_status status = etcd_kv_commit(migration->destination, NULL, txn, &batch->state, error);
    etcd_kv_txn_free(txn);

    for (size_t i = 0, part = 0; status == ETCD_OK && i < batch->count; i++) {
        struct slot *slot = &batch->slots[i];
        uint64_t assumed_name = slot->record.name;
        slot->stored_record = next_kv(batch, &part);
        slot->copy = next_kv(batch, &part);
        slot->obstacle = reads_obstacle[i] ? next_kv(batch, &part) : NULL;
        slot->record = parse_record(slot->stored_record);
        if (slot->record.name != assumed_name) *has_other_names = true;
        /* What has the source's name over v3 is another entry of the queue. */
        if (needs_name(slot)) slot->copy = slot->obstacle = NULL;
    }
    return status;
}

etcd_status read_batch(const struct migration *migration, struct batch *batch, etcd_error **error)
{
    /* Only its record tells where a renumbered copy is. */
    for (;;) {
        bool has_other_names = false;
        etcd_status status = read_once(migration, batch, &has_other_names, error);
        if (!has_other_names) return status;
    }
}

static void add_conditions(etcd_kv_txn *txn, const struct slot *slot, const struct keys *keys)
{
    bool is_marker = is_directory(slot->entry.path);

    if (slot->step == STEP_NONE && !is_marker) return;
    if (is_marker && slot->new_names == 0 && slot->step != STEP_PUT)
        built(etcd_kv_txn_if(txn, keys->copy, ETCD_STRLEN, ETCD_KV_CREATE_REVISION, ETCD_EQUAL, etcd_kv_create_revision(slot->copy)));
    else
        built(etcd_kv_txn_if(txn, keys->copy, ETCD_STRLEN, ETCD_KV_MOD_REVISION, ETCD_EQUAL, etcd_kv_mod_revision(slot->copy)));
    if (slot->step == STEP_NONE) {
        /* The keys below inherit this lease. */
        if (slot->copy) built(etcd_kv_txn_if(txn, keys->copy, ETCD_STRLEN, ETCD_KV_LEASE, ETCD_EQUAL, etcd_kv_lease(slot->copy)));
        return;
    }
    built(etcd_kv_txn_if(txn, keys->record, ETCD_STRLEN, ETCD_KV_MOD_REVISION, ETCD_EQUAL, etcd_kv_mod_revision(slot->stored_record)));
    if (!keys->obstacle || slot->obstacle) return;
    if (keys->obstacle_end)
        built(etcd_kv_txn_if_range(txn, keys->obstacle, keys->obstacle_length, keys->obstacle_end, ETCD_STRLEN, ETCD_KV_VERSION, ETCD_EQUAL, 0));
    else
        built(etcd_kv_txn_if(txn, keys->obstacle, keys->obstacle_length, ETCD_KV_VERSION, ETCD_EQUAL, 0));
}

static void delete_obstacle(etcd_kv_txn *txn, const struct keys *keys)
{
    etcd_kv_delete_options *how = must_have(etcd_kv_delete_options_new());

    if (keys->obstacle_end) built(etcd_kv_delete_options_set_range_end(how, keys->obstacle_end, ETCD_STRLEN));
    built(etcd_kv_txn_delete(txn, keys->obstacle, keys->obstacle_length, how));
    etcd_kv_delete_options_free(how);
}

static void put_copy(etcd_kv_txn *txn, const struct slot *slot, const struct keys *keys)
{
    etcd_kv_put_options *how = must_have(etcd_kv_put_options_new());
    int64_t lease = slot->lease ? slot->lease : slot->inheritance.lease;

    if (lease) built(etcd_kv_put_options_set_lease(how, lease));
    built(etcd_kv_txn_put(txn, keys->copy, ETCD_STRLEN, slot->entry.value ? slot->entry.value : "", slot->entry.value_length, how));
    etcd_kv_put_options_free(how);
}

static void put_record(etcd_kv_txn *txn, const struct slot *slot, const struct keys *keys)
{
    struct record record = slot->record;

    record.modified_index = slot->entry.modified_index;
    record.value_hash = hash_of(slot->entry.value, slot->entry.value_length);
    char *text = record_text(&record);
    built(etcd_kv_txn_put(txn, keys->record, ETCD_STRLEN, text, ETCD_STRLEN, NULL));
    free(text);
}

/* Whether an earlier marker is gone after the step, so that the record of its TTL must go too. */
static bool ends_marker(const struct slot *slot)
{
    if (!is_directory(slot->entry.path) || !slot->stored_record) return false;
    return slot->step == STEP_DELETE || slot->step == STEP_DELETE_RECORD || (slot->step == STEP_PUT && !slot->copy);
}

static void add_writes(etcd_kv_txn *txn, const struct slot *slot, const struct keys *keys)
{
    enum step step = slot->step;

    if (step == STEP_PUT && slot->obstacle) delete_obstacle(txn, keys);
    if (step == STEP_PUT || slot->new_names > 0) put_copy(txn, slot, keys);
    if (step == STEP_PUT || step == STEP_PUT_RECORD) put_record(txn, slot, keys);
    if (step == STEP_DELETE) built(etcd_kv_txn_delete(txn, keys->copy, ETCD_STRLEN, NULL));
    if (step == STEP_DELETE || step == STEP_DELETE_RECORD) built(etcd_kv_txn_delete(txn, keys->record, ETCD_STRLEN, NULL));
    if (ends_marker(slot)) built(etcd_kv_txn_delete(txn, keys->ttl_record, ETCD_STRLEN, NULL));
}

static bool writes_copy(const struct slot *slot)
{
    return slot->step == STEP_PUT || slot->step == STEP_DELETE || slot->new_names > 0;
}

static bool shares_lease(const struct batch *batch)
{
    for (size_t i = 0; i < batch->count; i++)
        if (batch->slots[i].inheritance.lease && writes_copy(&batch->slots[i])) return true;
    return false;
}

static void require_rights(const struct migration *migration, etcd_kv_txn *envelope, const struct batch *batch)
{
    int64_t last_lease = 0;

    require_prefix(envelope, migration->records);
    for (const struct slot *slot = batch->slots; slot < batch->slots + batch->count; slot++) {
        const struct inheritance *inheritance = &slot->inheritance;
        if (!writes_copy(slot) || (inheritance->lease && inheritance->lease == last_lease)) continue;

        struct keys keys = keys_of(migration, slot);
        if (inheritance->lease) {
            keys.copy[strlen(migration->root) + inheritance->path_length] = '\0';
            require_prefix(envelope, keys.copy);
            last_lease = inheritance->lease;
        } else {
            require_key(envelope, keys.copy);
        }
        if (slot->step == STEP_PUT && slot->obstacle) delete_obstacle(envelope, &keys);
        free_keys(&keys);
    }
}

static etcd_status send(const struct migration *migration, const struct batch *batch, const etcd_kv_txn *txn, etcd_error **error)
{
    etcd_kv_response *response = NULL;
    etcd_status status = ETCD_OK;

    if (shares_lease(batch)) {
        etcd_kv_txn *envelope = new_envelope(txn);
        require_rights(migration, envelope, batch);
        status = commit_envelope(migration, envelope, error);
        etcd_kv_txn_free(envelope);
        return status;
    }
    status = etcd_kv_commit(migration->destination, NULL, txn, &response, error);
    if (status == ETCD_OK && !etcd_kv_response_succeeded(response)) status = ETCD_ERR_CONDITION;
    etcd_kv_response_free(response);
    return status;
}

static etcd_status commit(const struct migration *migration, const struct batch *batch, etcd_error **error)
{
    etcd_kv_txn *txn = must_have(etcd_kv_txn_new());
    struct keys keys[MAX_SLOTS] = {0};

    for (size_t i = 0; i < batch->count; i++) {
        keys[i] = keys_of(migration, &batch->slots[i]);
        add_conditions(txn, &batch->slots[i], &keys[i]);
    }
    for (size_t i = 0; i < batch->count; i++) {
        add_writes(txn, &batch->slots[i], &keys[i]);
        free_keys(&keys[i]);
    }
    /* If a key that a program has named holds the next in-order name, only another revision gets past it. */
    built(etcd_kv_txn_else(txn));
    built(etcd_kv_txn_put(txn, migration->records, ETCD_STRLEN, "", 0, NULL));

    etcd_status status = send(migration, batch, txn, error);
    etcd_kv_txn_free(txn);
    return status;
}

etcd_status write_batch(const struct migration *migration, struct batch *batch, etcd_error **error)
{
    bool has_steps = false;

    for (size_t i = 0; i < batch->count; i++) has_steps = has_steps || batch->slots[i].step != STEP_NONE;
    if (!has_steps) return ETCD_OK;

    etcd_status status = grant_leases(migration, batch, error);
    if (status == ETCD_OK) status = outlast_files(migration, batch, error);
    if (status == ETCD_OK) status = assign_names(migration, batch, error);
    if (status == ETCD_OK) status = commit(migration, batch, error);
    if (!*error || etcd_error_outcome(*error) == ETCD_NOT_APPLIED) revoke_unused_leases(migration, batch, status == ETCD_OK);
    return status;
}
