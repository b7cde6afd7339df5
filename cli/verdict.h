/* The conclusion of health: what works in the cluster as a whole. */
#ifndef ETCDC_VERDICT_H
#define ETCDC_VERDICT_H

#include "survey.h"

/* Returns whether servers answer, but none of them reaches a majority. */
bool is_majority_lost(const struct survey *survey);

/* Returns a static sentence. */
const char *verdict_of(const struct survey *survey);

#endif
