/* Prints JSON, one document on a line. `name` is NULL at the top and in an array. */
#ifndef ETCDC_CTL_JSON_H
#define ETCDC_CTL_JSON_H

#include <etcd_client.h>

void json_open(const char *name, char bracket);
void json_close(char bracket);
void json_literal(const char *name, const char *format, ...) __attribute__((format(printf, 2, 3)));

/* These print nothing for 0, false or an empty value, as etcdctl does. */
void json_number(const char *name, int64_t number);
void json_unsigned(const char *name, uint64_t number);
void json_flag(const char *name, bool is_set);
void json_name(const char *name, const char *text);
void json_names(const char *name, const etcd_strings *texts);
void json_base64(const char *name, const char *bytes, size_t length);

#endif
