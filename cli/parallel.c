#include "parallel.h"

#include <pthread.h>
#include <stdlib.h>

struct job {
    pthread_t thread;
    struct job *next;
};

void start_job(struct job **jobs, void *(*run)(void *), void *argument)
{
    struct job *job = malloc(sizeof *job);

    if (job && pthread_create(&job->thread, NULL, run, argument) == 0) {
        job->next = *jobs;
        *jobs = job;
    } else {
        free(job);
        run(argument);
    }
}

void finish_jobs(struct job *jobs)
{
    while (jobs) {
        struct job *next = jobs->next;
        pthread_join(jobs->thread, NULL);
        free(jobs);
        jobs = next;
    }
}
