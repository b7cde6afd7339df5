/* A program and all processes that it starts. For a caller with one thread, all signals blocked, and no other children.
 *
 * On Linux the caller adopts the orphans and finds its descendants in /proc, so the program can stay in the process group of its
 * terminal. Elsewhere the program gets a group of its own, unless there is a terminal, which it could then no longer read. */
#ifndef ETCDC_CTL_PROCESS_TREE_H
#define ETCDC_CTL_PROCESS_TREE_H

#include <stdbool.h>
#include <sys/types.h>

struct process_tree {
    pid_t program;
    enum { ALL_DESCENDANTS, PROCESS_GROUP, PROGRAM_ALONE } reach;
    bool has_ended; /* the program itself */
    int status;     /* of waitpid, once it has ended */
};

/* `arguments` end with NULL. A program that cannot be run says so and exits with 1. Exits if no process can be created. */
struct process_tree start_tree(char **arguments);

void signal_tree(const struct process_tree *tree, int number);

/* Collects the processes that have ended, without waiting. Returns whether any is left. */
bool reap_tree(struct process_tree *tree);

#endif
