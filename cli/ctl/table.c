#include "table.h"

#include "errors.h"
#include "format.h"
#include "text.h"

#include <stdio.h>
#include <stdlib.h>

void take_cell(struct table *table, char *text)
{
    table->cells = allocated(realloc(table->cells, (table->count + 1) * sizeof *table->cells));
    table->cells[table->count++] = text;
}

void add_cell(struct table *table, const char *text)
{
    take_cell(table, text_printf("%s", text));
}

/* Counts UTF-8 characters. */
static int width_of(const char *text)
{
    int width = 0;
    for (; *text; text++) width += ((unsigned char)*text & 0xC0) != 0x80;
    return width;
}

static void print_rule(const int *widths, size_t columns)
{
    for (size_t i = 0; i < columns; i++) {
        putchar('+');
        for (int k = 0; k < widths[i] + 2; k++) putchar('-');
    }
    puts("+");
}

static void print_framed(const struct table *table, size_t columns)
{
    int widths[MAX_COLUMNS] = {0};

    for (size_t i = 0; i < columns; i++) widths[i] = width_of(table->titles[i]);
    for (size_t i = 0; i < table->count; i++)
        if (width_of(table->cells[i]) > widths[i % columns]) widths[i % columns] = width_of(table->cells[i]);
    print_rule(widths, columns);
    for (size_t i = 0; i < columns; i++) {
        int padding = widths[i] - width_of(table->titles[i]);
        printf("| %*s%s%*s ", padding / 2, "", table->titles[i], padding - padding / 2, "");
    }
    puts("|");
    print_rule(widths, columns);
    for (size_t i = 0; i < table->count; i++)
        printf("| %*s%s %s", widths[i % columns] - width_of(table->cells[i]), "", table->cells[i], (i + 1) % columns ? "" : "|\n");
    print_rule(widths, columns);
}

void finish_table(struct table *table)
{
    size_t columns = 1;

    while (table->titles[columns]) columns++;
    if (output.format == TABLE) print_framed(table, columns);
    for (size_t i = 0; i < table->count; i++) {
        if (output.format == SIMPLE) printf("%s%s", table->cells[i], (i + 1) % columns ? ", " : "\n");
        free(table->cells[i]);
    }
    free(table->cells);
}
