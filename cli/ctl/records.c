#include "records.h"

#include "json_input.h"
#include "quoting.h"
#include "text.h"

#include <stdlib.h>

/* The fields of a key, and from FIELD_HEADER on those of a response. */
enum field {
    FIELD_KEY, FIELD_KEY_BASE64, FIELD_VALUE, FIELD_VALUE_BASE64, FIELD_LEASE, FIELD_CREATE_REVISION, FIELD_MOD_REVISION, FIELD_VERSION,
    FIELD_HEADER, FIELD_KVS, FIELD_MORE, FIELD_COUNT,
    ALL_FIELDS
};

static const char *const field_names[ALL_FIELDS] = {
    "key", "keyBase64", "value", "valueBase64", "lease", "create_revision", "mod_revision", "version", "header", "kvs", "more", "count",
};

struct object {
    struct place place;
    bool is_in_response, is_key, is_response;
    bool has[ALL_FIELDS];
};

struct reader {
    struct text_input *input;
    record_function *take;
    void *user_data;
    struct record record;
    struct buffer word;
    bool has_keys, has_values, has_more;
};

static int base64_digit(char digit)
{
    if (digit >= 'A' && digit <= 'Z') return digit - 'A';
    if (digit >= 'a' && digit <= 'z') return digit - 'a' + 26;
    if (digit >= '0' && digit <= '9') return digit - '0' + 52;
    return digit == '+' ? 62 : digit == '/' ? 63 : -1;
}

/* Decodes in place. The padding is required, which catches most text that was typed over an encoded value. */
static bool decode_base64(struct buffer *text)
{
    size_t digits = text->length;
    unsigned bits = 0;

    if (digits % 4 != 0) return false;
    while (digits > 0 && text->length - digits < 2 && text->bytes[digits - 1] == '=') digits--;
    text->length = 0;
    for (size_t i = 0; i < digits; i++) {
        int digit = base64_digit(text->bytes[i]);
        if (digit < 0) return false;
        bits = bits << 6 | (unsigned)digit;
        if (i % 4 != 0) text->bytes[text->length++] = (char)(bits >> (6 - i % 4 * 2) & 0xFF);
    }
    return true;
}

/* Decodes the record, and returns what is wrong with it, or NULL. */
static const char *finish_record(struct record *record, const struct object *object)
{
    const bool *has = object->has;
    bool has_value = has[FIELD_VALUE] || has[FIELD_VALUE_BASE64];

    /* Without its list, nothing tells whether such a key is etcdctl's base64 or somebody's text. */
    if (!object->is_in_response && (has[FIELD_CREATE_REVISION] || has[FIELD_MOD_REVISION] || has[FIELD_VERSION]))
        return "\"create_revision\", \"mod_revision\" and \"version\" belong in the list \"kvs\" of 'get -w json'; "
               "keep that list, or remove them if the key and the value are text";
    if (has[FIELD_KEY] == has[FIELD_KEY_BASE64]) return "the object needs either \"key\" or \"keyBase64\"";
    if (has[FIELD_VALUE] == has[FIELD_VALUE_BASE64] && (has_value || !object->is_in_response))
        return "the object needs either \"value\" or \"valueBase64\"";
    if (has[FIELD_KEY_BASE64] && !decode_base64(&record->key)) return "\"keyBase64\" is not valid base64";
    if (has[FIELD_VALUE_BASE64] && !decode_base64(&record->value)) return "\"valueBase64\" is not valid base64";
    if (object->is_in_response && has[FIELD_KEY] && !decode_base64(&record->key)) return "in \"kvs\", a key must be in base64";
    if (object->is_in_response && has[FIELD_VALUE] && !decode_base64(&record->value)) return "in \"kvs\", a value must be in base64";
    if (!has_value) record->value.length = 0;
    if (!has[FIELD_LEASE]) record->has_lease = false;
    record->has_value = has_value;
    record->place = object->place;
    return record->key.length == 0 ? "the key is empty, which etcd does not allow" : NULL;
}

/* An unknown field is refused, because it is a typing mistake, or means something that the import would lose. */
static enum field read_field_name(struct reader *reader, struct object *object)
{
    enum { SHOWN_BYTES = 40 };
    struct place place = reader->input->place;
    struct buffer *name = &reader->word;
    enum field field = FIELD_KEY;

    json_read_name(reader->input, name);
    while (field < ALL_FIELDS && !buffer_equals(name, field_names[field])) field++;
    if (field < FIELD_HEADER) object->is_key = true;
    else object->is_response = true;
    if (field == ALL_FIELDS || (object->is_key && object->is_response)) {
        char *shown = quoted(name->bytes, name->length < SHOWN_BYTES ? name->length : SHOWN_BYTES);
        refuse_text(reader->input, place, text_printf("unexpected field %s; a key is written as {\"key\":\"a\",\"value\":\"b\"}", shown));
    }
    if (object->has[field]) refuse_text(reader->input, place, text_printf("the object has \"%s\" twice", field_names[field]));
    object->has[field] = true;
    return field;
}

static void skip_header(struct reader *reader)
{
    struct text_input *input = reader->input;

    if (!json_take(input, '{')) refuse_text(input, input->place, "expected '{'");
    for (; !json_take(input, '}'); json_end_element(input, '}')) {
        json_read_name(input, &reader->word);
        json_read_scalar(input, &reader->word);
    }
}

static void read_array(struct reader *reader, bool is_in_response);

static void read_field(struct reader *reader, enum field field)
{
    struct buffer *word = &reader->word;

    if (field == FIELD_KEY || field == FIELD_KEY_BASE64) json_read_string(reader->input, &reader->record.key);
    else if (field == FIELD_VALUE || field == FIELD_VALUE_BASE64) json_read_string(reader->input, &reader->record.value);
    else if (field == FIELD_HEADER) skip_header(reader);
    else if (field == FIELD_KVS) read_array(reader, true);
    else json_read_scalar(reader->input, word);

    if (field == FIELD_LEASE) reader->record.has_lease = word->length > 0 && !buffer_equals(word, "0") && !buffer_equals(word, "null");
    if (field == FIELD_MORE) reader->has_more = buffer_equals(word, "true");
}

/* A response can hold only keys, which limits the recursion. */
static void read_object(struct reader *reader, bool is_in_response)
{
    struct text_input *input = reader->input;

    json_peek(input);
    struct object object = {.place = input->place, .is_in_response = is_in_response, .is_key = is_in_response};
    if (!json_take(input, '{')) refuse_text(input, input->place, "expected a JSON object, as 'export' and 'get -w json' print them");
    for (; !json_take(input, '}'); json_end_element(input, '}')) read_field(reader, read_field_name(reader, &object));
    if (object.is_response) return;

    const char *problem = finish_record(&reader->record, &object);
    if (problem) refuse_text(input, object.place, problem);
    reader->has_keys = true;
    reader->has_values |= reader->record.has_value;
    reader->take(reader->user_data, &reader->record);
}

static void read_array(struct reader *reader, bool is_in_response)
{
    struct text_input *input = reader->input;

    if (!json_take(input, '[')) refuse_text(input, input->place, "expected '['");
    for (; !json_take(input, ']'); json_end_element(input, ']')) read_object(reader, is_in_response);
}

struct omissions read_records(struct text_input *input, record_function *take, void *user_data)
{
    struct reader reader = {.input = input, .take = take, .user_data = user_data};

    for (; json_peek(input) != EOF; json_take(input, ',')) {
        if (input->character == '[') read_array(&reader, false);
        else read_object(&reader, false);
    }
    free(reader.record.key.bytes);
    free(reader.record.value.bytes);
    free(reader.word.bytes);
    return (struct omissions){.of_keys = reader.has_more, .of_values = reader.has_keys && !reader.has_values};
}
