/* The output of health on a terminal: a table of the members, their problems, and a verdict. */
#ifndef ETCDC_HEALTH_SCREEN_H
#define ETCDC_HEALTH_SCREEN_H

#include "survey.h"

/* Sorts the survey's probes by name. */
void print_health_screen(struct survey *survey);

#endif
