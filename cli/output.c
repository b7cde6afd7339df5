#define _DEFAULT_SOURCE /* TIOCGWINSZ is not in POSIX */

#include "output.h"

#include "failure.h"

#include <errno.h>
#include <math.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <unistd.h>

const char *colour(FILE *stream, const char *sequence)
{
    const char *no_colour = getenv("NO_COLOR"), *terminal = getenv("TERM");
    if (no_colour && *no_colour) return "";
    if (terminal && strcmp(terminal, "dumb") == 0) return "";
    return isatty(fileno(stream)) ? sequence : "";
}

size_t terminal_columns(FILE *stream)
{
    struct winsize size = {0};
    return ioctl(fileno(stream), TIOCGWINSZ, &size) == 0 && size.ws_col > 0 ? size.ws_col : 80;
}

struct short_text size_text(uint64_t bytes)
{
    static const char *const units[] = {"B", "kB", "MB", "GB", "TB", "PB", "EB"};
    struct short_text size;
    double amount = (double)bytes;
    size_t unit = 0;

    for (; amount >= 1000 && unit + 1 < sizeof units / sizeof *units; unit++) amount /= 1000;
    amount = floor(amount * 10 + 0.5) / 10;
    snprintf(size.text, sizeof size.text, "%.*f %s", unit > 0 && amount < 10 ? 1 : 0, amount, units[unit]);
    return size;
}

size_t character_length(const unsigned char *bytes, size_t length)
{
    unsigned char first = bytes[0], low = 0x80, high = 0xBF;
    size_t size = first < 0x80 ? 1 : first < 0xC2 ? 0 : first < 0xE0 ? 2 : first < 0xF0 ? 3 : first < 0xF5 ? 4 : 0;

    if (first == 0xE0) low = 0xA0;
    if (first == 0xED) high = 0x9F;
    if (first == 0xF0) low = 0x90;
    if (first == 0xF4) high = 0x8F;
    if (size == 0 || size > length) return 0;
    for (size_t i = 1; i < size; i++) {
        if (bytes[i] < low || bytes[i] > high) return 0;
        low = 0x80;
        high = 0xBF;
    }
    return size;
}

void json_command(FILE *stream, const unsigned char *bytes, size_t length)
{
    unsigned code = bytes[0] & 0x7FU >> length;

    for (size_t i = 1; i < length; i++) code = code << 6 | (bytes[i] & 0x3FU);
    fprintf(stream, "\\u%04x", code);
}

/* Prints a JSON string. Returns whether the bytes were valid UTF-8. */
static bool json_string(FILE *stream, const char *bytes, size_t length)
{
    bool is_text = true;

    fputc('"', stream);
    for (size_t i = 0; i < length;) {
        const unsigned char *next = (const unsigned char *)bytes + i, byte = *next;
        size_t size = character_length(next, length - i);
        is_text = is_text && size > 0;
        if (size == 0) fputs("\\ufffd", stream);
        else if (byte == '"' || byte == '\\') fprintf(stream, "\\%c", byte);
        else if (byte < 0x20 || byte == 0x7F) fprintf(stream, "\\u%04x", byte);
        else if (command_length(next, size) && isatty(fileno(stream))) json_command(stream, next, size);
        else fwrite(bytes + i, 1, size, stream);
        i += size ? size : 1;
    }
    fputc('"', stream);
    return is_text;
}

void base64(FILE *stream, const unsigned char *bytes, size_t length)
{
    static const char digits[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";

    for (size_t i = 0; i < length; i += 3) {
        size_t left = length - i;
        unsigned group = (unsigned)bytes[i] << 16 | (left > 1 ? (unsigned)bytes[i + 1] << 8 : 0) | (left > 2 ? bytes[i + 2] : 0);
        fputc(digits[group >> 18], stream);
        fputc(digits[group >> 12 & 63], stream);
        fputc(left > 1 ? digits[group >> 6 & 63] : '=', stream);
        fputc(left > 2 ? digits[group & 63] : '=', stream);
    }
}

void json_bytes(FILE *stream, const char *name, const char *bytes, size_t length)
{
    fprintf(stream, "\"%s\":", name);
    if (json_string(stream, bytes, length)) return;
    fprintf(stream, ",\"%sBase64\":\"", name);
    base64(stream, (const unsigned char *)bytes, length);
    fputc('"', stream);
}

void json_text(FILE *stream, const char *text)
{
    json_string(stream, text, strlen(text));
}

void json_strings(FILE *stream, const etcd_strings *strings)
{
    fputc('[', stream);
    for (size_t i = 0; i < etcd_strings_len(strings); i++) {
        if (i) fputc(',', stream);
        json_text(stream, etcd_strings_get(strings, i));
    }
    fputc(']', stream);
}

size_t command_length(const unsigned char *bytes, size_t length)
{
    /* The control characters from U+0080 on, which some terminals obey, and the Arabic letter mark. */
    if (length >= 2 && bytes[0] == 0xC2 && bytes[1] < 0xA0) return 2;
    if (length >= 2 && bytes[0] == 0xD8 && bytes[1] == 0x9C) return 2;
    if (length < 3 || bytes[0] != 0xE2) return 0;
    /* U+200E, U+200F, U+2028 to U+202E and U+2066 to U+2069: text direction controls and line separators. */
    if (bytes[1] == 0x80 && (bytes[2] == 0x8E || bytes[2] == 0x8F || (bytes[2] >= 0xA8 && bytes[2] <= 0xAE))) return 3;
    return bytes[1] == 0x81 && bytes[2] >= 0xA6 && bytes[2] <= 0xA9 ? 3 : 0;
}

void escaped_bytes(FILE *stream, const char *bytes, size_t length)
{
    for (size_t i = 0; i < length;) {
        const unsigned char *next = (const unsigned char *)bytes + i, byte = *next;
        size_t command = command_length(next, length - i), character = character_length(next, length - i);
        size_t size = command ? command : character ? character : 1;
        /* Outside a character, the bytes up to 0x9F are control codes too. */
        bool is_control = byte < 0x20 || byte == 0x7F || command || (!character && byte < 0xA0 && isatty(fileno(stream)));

        if (byte == '\\') fputs("\\\\", stream);
        else if (byte == '\n') fputs("\\n", stream);
        else if (byte == '\t') fputs("\\t", stream);
        else if (!is_control) fwrite(next, 1, size, stream);
        else
            for (size_t k = 0; k < size; k++) fprintf(stream, "\\x%02x", next[k]);
        i += size;
    }
}

void escaped_text(FILE *stream, const char *text)
{
    escaped_bytes(stream, text, strlen(text));
}

char *escaped_copy(const char *text)
{
    char *result = NULL;
    size_t length = 0;
    FILE *stream = must_have(open_memstream(&result, &length));

    escaped_text(stream, text);
    return must_have(fclose(stream) == 0 ? result : NULL);
}

const char *message_of(const etcd_error *error)
{
    return etcd_error_message_in(error, ETCD_LANGUAGE_ETCDC);
}

void report_unwritable_output(void)
{
    fprintf(stderr, "etcdc: the output cannot be written: %s\n", strerror(errno));
}

int flush_output(void)
{
    if (fflush(stdout) == 0 && !ferror(stdout)) return EXIT_OK;
    report_unwritable_output();
    return EXIT_OTHER;
}
