/* The value of each kind of record is a few hexadecimal numbers, with spaces between them. */
#ifndef ETCDC_MIGRATE_NUMBERS_H
#define ETCDC_MIGRATE_NUMBERS_H

#include <etcd_client.h>

/* The caller frees the text. There is at least one number. */
char *text_of_numbers(const uint64_t *numbers, size_t count);

/* Fills in as many numbers as the value has. Exits unless that is from `least` to `most`, and the value is as text_of_numbers writes it. */
void parse_numbers(const etcd_kv *kv, uint64_t *numbers, size_t least, size_t most);

#endif
