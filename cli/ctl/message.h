/* Prints one of etcd's messages in the format json or protobuf. A field has a `name` for the first, which is NULL at the top
 * and in a list, and the `tag` of etcd's rpc.proto for the second. */
#ifndef ETCDC_CTL_MESSAGE_H
#define ETCDC_CTL_MESSAGE_H

#include <etcd_client.h>

/* Whether the format is one of the two. In the others, the functions that open and close do nothing. */
bool prints_messages(void);

void open_message(const char *name, int tag);
void close_message(void);
/* Each element of a list carries the list's tag. */
void open_list(const char *name);
void close_list(void);

/* These print nothing for 0, false or an empty value. */
void message_number(const char *name, int tag, int64_t number);
void message_unsigned(const char *name, int tag, uint64_t number);
void message_flag(const char *name, int tag, bool is_set);
void message_bytes(const char *name, int tag, const char *bytes, size_t length);
void message_text(const char *name, int tag, const char *text);
void message_texts(const char *name, int tag, const etcd_strings *texts);

#endif
