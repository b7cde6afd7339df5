/* Many watches in one thread: `epoll 10000` runs 10000 watches in one epoll_wait() loop. Each watch has its own key. The
 * program sets the keys, waits for the events and prints its memory use. */
#include "epoll_process.h"
#include "epoll_watches.h"

#include <errno.h>
#include <sys/epoll.h>
#include <unistd.h>

int main(int argc, char **argv)
{
    etcd_response *response = NULL;
    etcd_error *error = NULL;

    all.count = argc > 1 ? strtoul(argv[1], NULL, 10) : 200;
    alarm(60 + (unsigned)all.count / 50); /* turns a hang into a visible failure */
    allow_descriptors(all.count + 200);
    all.watches = calloc(all.count + 1, sizeof *all.watches);
    all.client = connect_to_cluster();
    all.context = etcd_context_new(NULL); /* no deadline: thousands of sets wait for their turn */
    all.queue = etcd_queue_new();
    snprintf(all.value, sizeof all.value, "%ld", (long)getpid());

    must(etcd_keys_set(all.client, NULL, "/example/epoll/begin", "", 0, NULL, &response, &error), "set", &error);
    watch_all(etcd_response_index(response));
    etcd_response_free(response);
    for (unsigned i = 0; i < 100; i++) set_the_next();

    int epoll = epoll_create1(EPOLL_CLOEXEC), queue = etcd_queue_fd(all.queue);
    struct epoll_event event = {.events = EPOLLIN}; /* level-triggered: remaining callbacks wake the next wait */
    if (epoll < 0 || epoll_ctl(epoll, EPOLL_CTL_ADD, queue, &event) != 0) return EXIT_FAILURE;
    while (all.seen < all.count || all.answered < all.count)
        if ((epoll_wait(epoll, &event, 1, -1) < 0 && errno != EINTR) || etcd_queue_poll(all.queue, 0, 0) < 0) return EXIT_FAILURE;
    printf("%zu watches have seen their event\n", all.seen);
    print_memory();

    /* Remove the descriptor from the loop, then free the watchers that use the queue, then free the queue. */
    epoll_ctl(epoll, EPOLL_CTL_DEL, queue, &event);
    close(epoll);
    for (size_t i = 0; i < all.count; i++) etcd_watcher_free(all.watches[i].watcher);
    etcd_queue_free(all.queue);
    etcd_context_free(all.context);
    must(etcd_client_close(all.client, 5000, &error), "close", &error);
    etcd_client_free(all.client);
    free(all.watches);
    return EXIT_SUCCESS;
}
