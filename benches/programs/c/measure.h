/* The measuring loop. A client is one file that includes this one and defines the four functions below; main is here.
 *
 *     PROGRAM WORKLOAD THREADS SECONDS URL [NAME=VALUE...]
 *
 * warm=SECONDS   before the measuring begins (0.1)
 * turns=1        measures in turns, which the standard input asks for (benches/programs/c/turns.h)
 * late=1         the percentiles include calls that end after the measured time, so that they show a starved thread
 * calls=N        N calls on one thread without warming up: for a fixed amount of work, for the time to the first answer, for peak memory
 * quorum=0       gets are local
 * server=PID     the process whose processor time is reported as the server's
 * first=N        the index of the first event that a watch gets (1)
 * events=N       how many events there are from there on; it restarts after the last one (0 = without end)
 *
 * It prints one line of JSON. Every client checks every answer and frees it, and both are part of the time. */
#ifndef MEASURE_H
#define MEASURE_H

#ifndef _GNU_SOURCE
#define _GNU_SOURCE
#endif

#include "turns.h"
#include "workload.h"

#include <pthread.h>
#include <stdatomic.h>

typedef struct setting {
    workload workload;
    const char *url;
    uint64_t first_event, events;
    int argc;
    char **argv;
} setting;

static setting setting_of_this_run;

/* The value of that parameter in a get over v2. */
static inline const char *quorum_of(const setting *setting)
{
    return number_argument(setting->argc, setting->argv, "quorum", 1) != 0 ? "true" : "false";
}

/* Once in the process; once in each thread, which gets its own number; a call, true when its answer is right; and the end
 * of a thread. `event` is the index of the event that a watch has to give. */
static void client_open(const setting *setting);
static void *client_connect(const setting *setting, unsigned thread);
static bool client_call(void *connection, const setting *setting, uint64_t event);
static void client_disconnect(void *connection);

enum { WARMING, MEASURING, MEASURED, RESTING, ENDED };
static atomic_int phase;
static bool turn_times_late;
/* All threads meet here at the start and at the end of a turn. */
static pthread_barrier_t barrier;

typedef struct worker {
    pthread_t thread;
    unsigned number;
    uint64_t errors, succeeded, late;
    histogram durations;
} worker;

static uint64_t event_of_call(uint64_t call)
{
    const setting *setting = &setting_of_this_run;
    return setting->first_event + (setting->events == 0 ? call : call % setting->events);
}

static void count_success(worker *worker, uint64_t duration)
{
    int now = atomic_load_explicit(&phase, memory_order_relaxed);
    bool is_late = turn_times_late && now > MEASURING;
    worker->succeeded++;
    worker->late += is_late;
    if (now == MEASURING || is_late) histogram_add(&worker->durations, duration);
}

static void *work(void *argument)
{
    worker *worker = argument;
    const setting *setting = &setting_of_this_run;
    void *connection = client_connect(setting, worker->number);

    for (uint64_t call = 0;; pthread_barrier_wait(&barrier)) {
        pthread_barrier_wait(&barrier);
        if (atomic_load(&phase) == ENDED) break;
        for (; atomic_load_explicit(&phase, memory_order_relaxed) != RESTING; call++) {
            uint64_t event = event_of_call(call), begin = now_ns();
            bool is_right = client_call(connection, setting, event);
            uint64_t end = now_ns();
            if (!is_right) worker->errors++;
            else count_success(worker, end - begin);
        }
    }
    client_disconnect(connection);
    return NULL;
}

static void take_turn(turns *turns)
{
    turn_times_late = turns->times_late && turns->seconds > 0;
    atomic_store(&phase, WARMING);
    pthread_barrier_wait(&barrier);
    sleep_seconds(turns->warm);
    readings start = turns_start_measuring(turns);
    atomic_store(&phase, MEASURING);
    sleep_seconds(turns->seconds);
    atomic_store(&phase, MEASURED);
    turns_stop_measuring(turns, start);
    atomic_store(&phase, RESTING);
    pthread_barrier_wait(&barrier);
}

static void print_figures(turns *turns, const worker *workers, unsigned threads)
{
    histogram all = {0};
    uint64_t errors = 0;
    turns->succeeded = turns->late = 0;
    for (unsigned i = 0; i < threads; i++) {
        histogram_merge(&all, &workers[i].durations);
        errors += workers[i].errors;
        turns->succeeded += workers[i].succeeded;
        turns->late += workers[i].late;
    }
    turns_print(turns, &all, errors);
}

static int measure(unsigned threads, turns turns)
{
    worker *workers = calloc(threads, sizeof *workers);

    pthread_barrier_init(&barrier, NULL, threads + 1);
    for (unsigned i = 0; i < threads; i++) {
        workers[i].number = i;
        if (pthread_create(&workers[i].thread, NULL, work, &workers[i]) != 0) return EXIT_FAILURE;
    }
    while (turns_next(&turns)) {
        take_turn(&turns);
        print_figures(&turns, workers, threads);
    }
    atomic_store(&phase, ENDED);
    pthread_barrier_wait(&barrier);
    for (unsigned i = 0; i < threads; i++) pthread_join(workers[i].thread, NULL);
    free(workers);
    return EXIT_SUCCESS;
}

/* One thread, which is main's. */
static int make_calls(uint64_t calls)
{
    const setting *setting = &setting_of_this_run;
    void *connection = client_connect(setting, 0);
    pid_t server = (pid_t)number_argument(setting->argc, setting->argv, "server", 0);
    double server_us = processor_us_of(server);
    uint64_t errors = 0, begin = now_ns();

    for (uint64_t call = 0; call < calls; call++) {
        errors += client_call(connection, setting, event_of_call(call)) ? 0 : 1;
        if (call > 0) continue;
        printf("answered\n");
        fflush(stdout);
    }
    double seconds = (double)(now_ns() - begin) / 1e9;
    server_us = processor_us_of(server) - server_us;
    client_disconnect(connection);
    printf("{\"calls\": %llu, \"errors\": %llu, \"peak_kb\": %ld", (unsigned long long)calls, (unsigned long long)errors, peak_kb());
    /* Not always, because formatting a time would make the counts of instructions vary. */
    if (server != 0) printf(", \"calls_per_second\": %.2f, \"server_us\": %.2f", (double)calls / seconds, server_us / (double)calls);
    printf("}\n");
    return errors == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
}

int main(int argc, char **argv)
{
    if (argc < 5) {
        fprintf(stderr, "usage: %s WORKLOAD THREADS SECONDS URL [warm=SECONDS] [turns=1] [late=1] [calls=N] [server=PID] [first=N] [events=N]\n", argv[0]);
        return 2;
    }
    setting_of_this_run = (setting){
        .workload = workload_named(argv[1]),
        .url = argv[4],
        .first_event = (uint64_t)number_argument(argc, argv, "first", 1),
        .events = (uint64_t)number_argument(argc, argv, "events", 0),
        .argc = argc,
        .argv = argv,
    };
    uint64_t calls = (uint64_t)number_argument(argc, argv, "calls", 0);
    client_open(&setting_of_this_run);
    if (calls > 0) return make_calls(calls);
    return measure((unsigned)atoi(argv[2]), turns_of(argc, argv));
}

#endif
