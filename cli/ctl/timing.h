/* Clocks, pauses and TTLs. */
#ifndef ETCDC_CTL_TIMING_H
#define ETCDC_CTL_TIMING_H

#include <stdint.h>

double now_seconds(void);

/* Returns the time since `start`, in a form that Go can parse. The caller frees it. */
char *text_elapsed(double start);

void pause_ms(int64_t ms);

/* etcd raises a TTL that is too short to its minimum, and refuses one that is too long. */
int64_t ttl_ms_of(int64_t seconds);

#endif
