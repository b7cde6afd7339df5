/* The output of export. Until end_export, it ends inside a JSON object, so that no reader takes a part for the whole. */
#ifndef ETCDC_CTL_EXPORT_OUTPUT_H
#define ETCDC_CTL_EXPORT_OUTPUT_H

#include <stddef.h>

/* The caller holds this back until it has the next object. */
#define END_OF_OBJECT "}\n"

/* From now on, an exit or a signal leaves an unfinished object, even if no key has been written. */
void begin_export(void);

/* Writes lines of JSON, the last of which lacks END_OF_OBJECT. Exits if it cannot. */
void write_objects(const char *text, size_t length);

/* Finishes the last object, if there is one. */
void end_export(void);

#endif
