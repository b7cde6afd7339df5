/* Reads the keys that `export` or `get -w json` has printed. */
#ifndef ETCDC_CTL_RECORDS_H
#define ETCDC_CTL_RECORDS_H

#include "buffer.h"
#include "text_input.h"

struct record {
    struct buffer key, value;
    bool has_value; /* a get leaves out an empty value, and with --keys-only every value */
    bool has_lease;
    struct place place;
};

/* What shows that the output of a get is not the whole of its range. */
struct omissions {
    bool of_keys, of_values;
};

/* The record is valid during the call. */
typedef void record_function(void *user_data, const struct record *record);

/* Calls `take` for each key up to the end of the input. Exits at the first mistake. */
struct omissions read_records(struct text_input *input, record_function *take, void *user_data);

#endif
