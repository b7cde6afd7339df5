/* Rows for the formats table and simple. */
#ifndef ETCDC_CTL_TABLE_H
#define ETCDC_CTL_TABLE_H

#include <stddef.h>

enum { MAX_COLUMNS = 16 };

struct table {
    const char *titles[MAX_COLUMNS + 1]; /* up to NULL */
    char **cells;
    size_t count;
};

/* Cells are added row by row. take_cell frees `text` with the table, and add_cell copies it. */
void take_cell(struct table *table, char *text);
void add_cell(struct table *table, const char *text);

/* Prints the rows, in a frame if the format is table, and frees the cells. */
void finish_table(struct table *table);

#endif
