/* The turns in which a program is measured, and the sum of their figures. In a turn it warms up, is measured, and then lets its
 * calls end, so that another program finds the server idle.
 *
 * Without turns=1 there is one turn, as the arguments describe it. With it, each line "WARM SECONDS" on the standard input is
 * a turn. After each turn the program prints one line of JSON, for all of its turns so far. */
#ifndef TURNS_H
#define TURNS_H

#include "histogram.h"
#include "process.h"

typedef struct turns {
    bool are_read, has_begun, times_late;
    pid_t server;
    /* The lengths of the current turn's parts, in seconds. */
    double warm, seconds;
    /* Sums over the measured parts. */
    double elapsed, server_us;
    usage used;
    long peak_kb, threads, descriptors;
    /* Only measure.h counts these: all successful calls, and those among the durations that ended after a measured part. */
    uint64_t succeeded, late;
} turns;

static inline turns turns_of(int argc, char **argv)
{
    return (turns){.are_read = number_argument(argc, argv, "turns", 0) != 0,
                   .times_late = number_argument(argc, argv, "late", 0) != 0,
                   .server = (pid_t)number_argument(argc, argv, "server", 0),
                   .warm = number_argument(argc, argv, "warm", 0.1),
                   .seconds = strtod(argv[3], NULL)};
}

/* Waits for the next turn. Returns false if there is none. */
static inline bool turns_next(turns *turns)
{
    if (turns->are_read) return scanf("%lf %lf", &turns->warm, &turns->seconds) == 2;
    bool is_first = !turns->has_begun;
    turns->has_begun = true;
    return is_first;
}

/* The clocks at the start of a measured part. */
typedef struct readings {
    usage used;
    double server_us;
    uint64_t ns;
} readings;

static inline readings turns_start_measuring(const turns *turns)
{
    readings start = {.used = usage_now(), .server_us = processor_us_of(turns->server)};
    start.ns = now_ns();
    return start;
}

static inline void turns_stop_measuring(turns *turns, readings start)
{
    turns->elapsed += (double)(now_ns() - start.ns) / 1e9;
    usage used = usage_now();
    turns->used.all_us += used.all_us - start.used.all_us;
    turns->used.user_us += used.user_us - start.used.user_us;
    turns->used.switches += used.switches - start.used.switches;
    turns->server_us += processor_us_of(turns->server) - start.server_us;
    turns->peak_kb = peak_kb();
    turns->threads = threads_now();
    turns->descriptors = descriptors_now();
}

static inline void turns_print(const turns *turns, const histogram *durations, uint64_t errors)
{
    uint64_t measured = durations->count - turns->late;
    double calls = measured > 0 ? (double)measured : 1;
    printf("{\"calls\": %llu, \"errors\": %llu, \"calls_per_second\": %.0f, \"p50_us\": %.2f, \"p99_us\": %.2f, "
           "\"cpu_us\": %.2f, \"user_us\": %.2f, \"switches\": %.2f, \"peak_kb\": %ld, \"threads\": %ld, \"descriptors\": %ld, "
           "\"server_us\": %.2f, \"succeeded\": %llu}\n",
           (unsigned long long)measured, (unsigned long long)errors, (double)measured / turns->elapsed,
           histogram_us(durations, 0.5), histogram_us(durations, 0.99), turns->used.all_us / calls, turns->used.user_us / calls,
           (double)turns->used.switches / calls, turns->peak_kb, turns->threads, turns->descriptors, turns->server_us / calls,
           (unsigned long long)turns->succeeded);
    fflush(stdout);
}

#endif
