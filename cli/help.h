/* The text of --help. */
#ifndef ETCDC_HELP_H
#define ETCDC_HELP_H

extern const char help_text[], exit_codes_text[]; /* print them in this order */

#endif
