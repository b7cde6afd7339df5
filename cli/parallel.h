/* Runs blocking calls side by side. */
#ifndef ETCDC_PARALLEL_H
#define ETCDC_PARALLEL_H

struct job;

/* Starts `run` on a thread, and adds it to `*jobs`, which begins as NULL. If no thread can be had, it runs before this returns. */
void start_job(struct job **jobs, void *(*run)(void *), void *argument);

/* Waits for the jobs, and frees them. */
void finish_jobs(struct job *jobs);

#endif
