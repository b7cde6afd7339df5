/* The alarm commands. */
#ifndef ETCDC_CTL_ALARM_H
#define ETCDC_CTL_ALARM_H

#include <etcd_client.h>

const char *alarm_name(etcd_alarm_type type);

#endif
