/* The measuring loop for futures: a number of calls is always in flight, each callback starts the next call, and one thread
 * runs the queue. A client is one file that includes this one and defines the two functions below; main is here.
 *
 *     PROGRAM WORKLOAD IN_FLIGHT SECONDS URL [warm=SECONDS] [turns=1] [calls=N] [server=PID]
 *
 * Arguments and output are those of benches/programs/c/measure.h. */
#ifndef MEASURE_FUTURES_H
#define MEASURE_FUTURES_H

#define _GNU_SOURCE
#include "connect.h"
#include "turns.h"
#include "workload.h"

static etcd_future *client_start(etcd_client *client, workload workload, const char *key);
/* Takes and frees the answer. Returns true if it is right. */
static bool client_finish(etcd_future *future, workload workload);

/* One of the calls in flight. */
typedef struct slot {
    char key[KEY_SIZE];
    uint64_t begin;
} slot;

static struct {
    workload workload;
    etcd_client *client;
    etcd_queue *queue;
    bool is_measuring, is_stopping;
    uint64_t in_flight, begun, limit, errors;
    histogram durations;
} all;

static void begin_call(slot *slot);

static void on_answer(void *user_data, etcd_future *future)
{
    slot *slot = user_data;
    bool right = client_finish(future, all.workload);
    all.in_flight--;
    if (!right) all.errors++;
    else if (all.is_measuring) histogram_add(&all.durations, now_ns() - slot->begin);
    begin_call(slot);
}

static void begin_call(slot *slot)
{
    if (all.is_stopping || (all.limit > 0 && all.begun == all.limit)) return;
    all.begun++;
    all.in_flight++;
    slot->begin = now_ns();
    etcd_future *future = client_start(all.client, all.workload, slot->key);
    must(etcd_future_on_ready(future, all.queue, on_answer, slot, NULL), "callback", NULL);
    etcd_future_free(future);
}

static void run_until(uint64_t end)
{
    while (all.in_flight > 0 && now_ns() < end)
        if (etcd_queue_poll(all.queue, 100, 0) < 0) exit(EXIT_FAILURE);
}

static void begin_calls(slot *slots, unsigned count)
{
    all.is_stopping = false;
    for (unsigned i = 0; i < count; i++) begin_call(&slots[i]);
}

static void take_turn(turns *turns)
{
    run_until(now_ns() + (uint64_t)(turns->warm * 1e9));
    readings start = turns_start_measuring(turns);
    all.is_measuring = true;
    run_until(start.ns + (uint64_t)(turns->seconds * 1e9));
    all.is_measuring = false;
    turns_stop_measuring(turns, start);
    all.is_stopping = true;
    run_until(UINT64_MAX);
}

int main(int argc, char **argv)
{
    if (argc < 5) return 2;
    unsigned wanted = (unsigned)atoi(argv[2]);
    slot *slots = calloc(wanted, sizeof *slots);

    all.workload = workload_named(argv[1]);
    all.client = connect_client(argv[4], argc, argv);
    all.queue = etcd_queue_new();
    all.limit = (uint64_t)number_argument(argc, argv, "calls", 0);
    for (unsigned i = 0; i < wanted; i++) write_key(slots[i].key, all.workload, i);
    if (all.limit > 0) {
        begin_calls(slots, wanted);
        run_until(UINT64_MAX);
        printf("{\"calls\": %llu, \"errors\": %llu}\n", (unsigned long long)all.begun, (unsigned long long)all.errors);
        return all.errors == 0 ? EXIT_SUCCESS : EXIT_FAILURE;
    }
    for (turns turns = turns_of(argc, argv); turns_next(&turns);) {
        begin_calls(slots, wanted);
        take_turn(&turns);
        turns_print(&turns, &all.durations, all.errors);
    }
    etcd_queue_free(all.queue);
    etcd_client_free(all.client);
    free(slots);
    return EXIT_SUCCESS;
}

#endif
