/* Reports the result of set, mk and rm. */
#ifndef ETCDC_WRITE_H
#define ETCDC_WRITE_H

#include "options.h"

#include <etcd_client.h>

/* Prints and frees the response or the error of a write. Returns the exit code. */
int end_write(const struct options *options, etcd_status status, etcd_response *response, etcd_error *error);

#endif
