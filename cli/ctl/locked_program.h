/* etcdc's side of a program that runs under a lock. guard.h has the other side. */
#ifndef ETCDC_CTL_LOCKED_PROGRAM_H
#define ETCDC_CTL_LOCKED_PROGRAM_H

#include "guard.h"

#include <etcd_client.h>

/* Lets the guard run its program, and returns the exit code, or 128 plus the signal. The program is stopped when `interruption`
 * ends or the lock is about to be lost, and this call then waits for all of its processes. SIGPIPE must be ignored. */
int run_locked(struct guard guard, const etcd_session *session, const etcd_lock *lock, const etcd_context *interruption);

#endif
