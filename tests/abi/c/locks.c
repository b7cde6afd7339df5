/* A lock stays held whatever a forked child does with it. */
#include "inherited.h"
#include "refused.h"

#include <sys/wait.h>

static int inherited_lock(etcd_client *client, etcd_session *session, etcd_lock *lock)
{
    MUST(refuses_inherited_lock(lock));
    MUST(refuses_inherited_session(session));
    MUST(refuses_inherited_client(client));
    etcd_lock_free(lock);
    return 0;
}

int main(void)
{
    etcd_client *client = test_client();
    etcd_session *session = NULL;
    etcd_lock *lock = NULL;
    int status = -1;
    FINE(etcd_session_new(client, NULL, 600000, &session, &error));
    FINE(etcd_lock_acquire(session, NULL, test_key("lock"), ETCD_STRLEN, NULL, 0, &lock, &error));

    pid_t pid = fork();
    if (pid == 0) {
        int wrong = inherited_lock(client, session, lock);
        /* exec ends the child before valgrind calls the inherited objects a leak. */
        if (wrong == 0) execlp("true", "true", (char *)NULL);
        dprintf(1, "# line %d\n", wrong);
        _exit(1);
    }
    if (pid < 0 || waitpid(pid, &status, 0) != pid) bail_out("no child");
    CHECK(WIFEXITED(status) && WEXITSTATUS(status) == 0, "the child's checks (status %d)", status);

    FINE(etcd_lock_release(lock, NULL, &error));
    etcd_lock_free(lock);
    etcd_session_free(session);
    FINE(etcd_client_close(client, 60000, &error));
    etcd_client_free(client);
    return checks_done();
}
