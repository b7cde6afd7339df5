/* The descriptor limit and the memory report of epoll.c. */
#include <stdio.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>
#include <sys/resource.h>

/* Each watch has a connection, and the usual limit of a process is 1024 descriptors. */
static void allow_descriptors(size_t count)
{
    struct rlimit limit;
    if (getrlimit(RLIMIT_NOFILE, &limit) != 0) exit(EXIT_FAILURE);
    if (limit.rlim_cur < count) limit.rlim_cur = limit.rlim_max < count ? limit.rlim_max : count;
    if (setrlimit(RLIMIT_NOFILE, &limit) == 0 && limit.rlim_cur >= count) return;
    fprintf(stderr, "the limit of this process is %ju descriptors, and %zu are wanted\n", (uintmax_t)limit.rlim_cur, count);
    exit(EXIT_FAILURE);
}

static void print_memory(void)
{
    char line[128];
    FILE *status = fopen("/proc/self/status", "r");
    while (status != NULL && fgets(line, sizeof line, status) != NULL)
        if (strncmp(line, "VmRSS:", 6) == 0 || strncmp(line, "Threads:", 8) == 0) fputs(line, stdout);
    if (status != NULL) fclose(status);
}
