/* Reads JSON piece by piece, so that a document of any size needs only the memory of its longest string. It also takes comments
 * and a comma after the last element. Every function exits on a mistake. */
#ifndef ETCDC_CTL_JSON_INPUT_H
#define ETCDC_CTL_JSON_INPUT_H

#include "buffer.h"
#include "text_input.h"

/* Moves to the next piece, and returns its first character, or EOF. */
int32_t json_peek(struct text_input *input);

/* Moves past `mark` if that comes next. */
bool json_take(struct text_input *input, char mark);

/* Must follow each element of an object or array, which `bracket` closes. Leaves the bracket unread. */
void json_end_element(struct text_input *input, char bracket);

/* These replace the contents of `text`. A name is read with its colon, and a scalar is a string, a number or a word such as true. */
void json_read_string(struct text_input *input, struct buffer *text);
void json_read_name(struct text_input *input, struct buffer *text);
void json_read_scalar(struct text_input *input, struct buffer *text);

#endif
