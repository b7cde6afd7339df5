#define _POSIX_C_SOURCE 200809L

#include "timing.h"

#include "text.h"

#include <time.h>

double now_seconds(void)
{
    struct timespec now;
    clock_gettime(CLOCK_MONOTONIC, &now);
    return (double)now.tv_sec + (double)now.tv_nsec / 1e9;
}

char *text_elapsed(double start)
{
    double seconds = now_seconds() - start;
    return seconds < 1 ? text_printf("%.3fms", seconds * 1000) : text_printf("%.3fs", seconds);
}

void pause_ms(int64_t ms)
{
    struct timespec length = {.tv_sec = (time_t)(ms / 1000), .tv_nsec = (long)(ms % 1000 * 1000000)};
    nanosleep(&length, NULL);
}

int64_t ttl_ms_of(int64_t seconds)
{
    return seconds < 1 ? 1 : seconds > INT64_MAX / 1000 ? INT64_MAX : seconds * 1000;
}
