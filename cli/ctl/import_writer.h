/* Writes the keys of an import in their order. If an error or a signal ends the program meanwhile, it says how far it got. */
#ifndef ETCDC_CTL_IMPORT_WRITER_H
#define ETCDC_CTL_IMPORT_WRITER_H

#include "buffer.h"

/* May be called only once. */
void begin_writing(void);

/* Until this is called, the input may be that of a get with --keys-only, so the import fails at a key that has a value in etcd. */
void allow_emptying(void);

/* Copies the key and the value, which may be sent later. `line` is where the input has them. */
void write_key(const struct buffer *key, const struct buffer *value, size_t line);

/* Sends the rest. Returns the number of keys that were written. */
size_t finish_writing(void);

#endif
