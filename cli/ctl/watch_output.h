/* Prints what a watch receives. Any thread may call these functions; each flushes stdout. */
#ifndef ETCDC_CTL_WATCH_OUTPUT_H
#define ETCDC_CTL_WATCH_OUTPUT_H

#include "format.h"

#include <etcd_client.h>

const char *event_type_name(const etcd_kv_events *events, size_t index);

void print_events(const etcd_kv_events *events);

/* Says that all events up to the header's revision have been printed. */
void print_progress(struct header header);

/* Says why the watch has ended, and frees the error. */
void print_cancellation(etcd_error *error);

#endif
