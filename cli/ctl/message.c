#include "message.h"

#include "format.h"
#include "json.h"
#include "protobuf.h"

#include <string.h>

bool prints_messages(void)
{
    return output.format == JSON || output.format == PROTOBUF;
}

void open_message(const char *name, int tag)
{
    if (output.format == JSON) json_open(name, '{');
    if (output.format == PROTOBUF) protobuf_open(tag);
}

void close_message(void)
{
    if (output.format == JSON) json_close('}');
    if (output.format == PROTOBUF) protobuf_close();
}

void open_list(const char *name)
{
    if (output.format == JSON) json_open(name, '[');
}

void close_list(void)
{
    if (output.format == JSON) json_close(']');
}

void message_number(const char *name, int tag, int64_t number)
{
    if (output.format == JSON) json_number(name, number);
    else if (number != 0) protobuf_number(tag, (uint64_t)number);
}

void message_unsigned(const char *name, int tag, uint64_t number)
{
    if (output.format == JSON) json_unsigned(name, number);
    else if (number != 0) protobuf_number(tag, number);
}

void message_flag(const char *name, int tag, bool is_set)
{
    if (output.format == JSON) json_flag(name, is_set);
    else if (is_set) protobuf_number(tag, 1);
}

void message_bytes(const char *name, int tag, const char *bytes, size_t length)
{
    if (output.format == JSON) json_base64(name, bytes, length);
    else if (length > 0) protobuf_bytes(tag, bytes, length);
}

void message_text(const char *name, int tag, const char *text)
{
    if (output.format == JSON) json_name(name, text);
    else message_bytes(name, tag, text, strlen(text));
}

void message_texts(const char *name, int tag, const etcd_strings *texts)
{
    if (output.format == JSON) json_names(name, texts);
    for (size_t i = 0; output.format == PROTOBUF && i < etcd_strings_len(texts); i++)
        protobuf_bytes(tag, etcd_strings_get(texts, i), strlen(etcd_strings_get(texts, i)));
}
