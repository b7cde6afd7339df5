#define _POSIX_C_SOURCE 200809L

#include "process_tree.h"

#include "errors.h"

#include <dirent.h>
#include <errno.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/wait.h>
#include <unistd.h>

#ifdef __linux__
#include <sys/prctl.h>
#endif

struct process {
    pid_t pid, parent;
};

/* Returns whether all descendants can now be found. */
static bool adopt_orphans(void)
{
#ifdef __linux__
    char self[32] = "";
    /* The /proc of another PID namespace has other numbers, which must not be signalled. */
    return prctl(PR_SET_CHILD_SUBREAPER, 1UL, 0UL, 0UL, 0UL) == 0 && readlink("/proc/self", self, sizeof self - 1) > 0 &&
           strtol(self, NULL, 10) == getpid();
#else
    return false;
#endif
}

static bool has_terminal(void)
{
    int terminal = open("/dev/tty", O_RDONLY | O_NOCTTY | O_NONBLOCK);

    if (terminal >= 0) close(terminal);
    return terminal >= 0;
}

static _Noreturn void become_program(char **arguments, pid_t parent)
{
    sigset_t none;

#ifdef __linux__
    /* For the case that the parent is killed too. */
    prctl(PR_SET_PDEATHSIG, (unsigned long)SIGKILL, 0UL, 0UL, 0UL);
#endif
    if (getppid() != parent) _exit(CTL_ERROR);
    sigemptyset(&none);
    sigprocmask(SIG_SETMASK, &none, NULL);
    execvp(arguments[0], arguments);
    fprintf(stderr, "Error: cannot run %s: %s\n", arguments[0], strerror(errno));
    _exit(CTL_ERROR);
}

struct process_tree start_tree(char **arguments)
{
    struct process_tree tree = {.reach = adopt_orphans() ? ALL_DESCENDANTS : has_terminal() ? PROGRAM_ALONE : PROCESS_GROUP};
    pid_t parent = getpid();

    tree.program = fork();
    if (tree.program < 0) fail(CTL_ERROR, "cannot run %s: %s", arguments[0], strerror(errno));
    /* Both processes do it, because either may be the first to need it. */
    if (tree.reach == PROCESS_GROUP) setpgid(tree.program, tree.program);
    if (tree.program == 0) become_program(arguments, parent);
    return tree;
}

/* Returns 0 if the process is gone. */
static pid_t parent_of(pid_t pid)
{
    char path[32], line[256] = "";

    snprintf(path, sizeof path, "/proc/%d/stat", (int)pid);
    int file = open(path, O_RDONLY);
    if (file < 0) return 0;
    ssize_t length = read(file, line, sizeof line - 1);
    close(file);
    /* The line is "PID (NAME) STATE PARENT ...", and the name can contain anything. */
    const char *name_end = length > 0 ? strrchr(line, ')') : NULL;
    return name_end && strlen(name_end) > 4 ? (pid_t)strtol(name_end + 4, NULL, 10) : 0;
}

/* The caller frees the list. */
static struct process *list_processes(size_t *count)
{
    struct process *processes = NULL;
    size_t capacity = 0;
    DIR *directory = opendir("/proc");

    for (struct dirent *entry; directory && (entry = readdir(directory));) {
        pid_t pid = (pid_t)strtol(entry->d_name, NULL, 10);
        if (pid <= 0) continue;
        if (*count == capacity) {
            capacity = 2 * capacity + 256;
            processes = allocated(realloc(processes, capacity * sizeof *processes));
        }
        processes[(*count)++] = (struct process){pid, parent_of(pid)};
    }
    if (directory) closedir(directory);
    return processes;
}

/* Parents come before their children, so that a script does not go on to its next command. */
static void signal_descendants(int number)
{
    size_t count = 0, found = 0;
    struct process *processes = list_processes(&count);

    /* The descendants collect at the front of the list, which is also the queue of parents. */
    for (size_t next = 0; next <= found; next++) {
        pid_t parent = next == 0 ? getpid() : processes[next - 1].pid;
        for (size_t i = found; i < count; i++) {
            struct process child = processes[i];
            if (child.parent != parent) continue;
            processes[i] = processes[found];
            processes[found++] = child;
            kill(child.pid, number);
        }
    }
    free(processes);
}

void signal_tree(const struct process_tree *tree, int number)
{
    if (tree->reach == ALL_DESCENDANTS) signal_descendants(number);
    else if (tree->reach == PROCESS_GROUP) kill(-tree->program, number);
    else if (!tree->has_ended) kill(tree->program, number);
}

bool reap_tree(struct process_tree *tree)
{
    int status = 0;
    pid_t ended;

    while ((ended = waitpid(-1, &status, WNOHANG)) > 0) {
        if (ended != tree->program || tree->has_ended) continue;
        tree->has_ended = true;
        tree->status = status;
    }
    if (tree->reach == ALL_DESCENDANTS) return ended == 0;
    return !tree->has_ended || (tree->reach == PROCESS_GROUP && kill(-tree->program, 0) == 0);
}
