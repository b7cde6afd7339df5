/* A session and a registration survive what a forked child does with them, and their results outlive the client. */
#include "inherited.h"
#include "refused.h"

#include <sys/wait.h>

static int inherited_leases(etcd_client *client, etcd_session *session, etcd_registration *registration)
{
    int64_t lease = etcd_session_lease(session);
    MUST(refuses_inherited_session(session));
    MUST(refuses_inherited_registration(registration));
    etcd_session_free(session);
    etcd_registration_free(registration);
    FORKED(etcd_lease_revoke(client, NULL, lease, NULL));
    MUST(brings_refusal(etcd_lease_revoke_async(client, NULL, lease), ETCD_ERR_FORKED, "fork()"));
    MUST(refuses_inherited_client(client));
    return 0;
}

static void run_child(etcd_client *client, etcd_session *session, etcd_registration *registration)
{
    int status = -1;
    pid_t pid = fork();
    if (pid == 0) {
        int wrong = inherited_leases(client, session, registration);
        /* exec ends the child before valgrind calls the inherited objects a leak. */
        if (wrong == 0) execlp("true", "true", (char *)NULL);
        dprintf(1, "# line %d\n", wrong);
        _exit(1);
    }
    if (pid < 0 || waitpid(pid, &status, 0) != pid) bail_out("no child");
    CHECK(WIFEXITED(status) && WEXITSTATUS(status) == 0, "the child's checks (status %d)", status);
}

int main(void)
{
    etcd_client *client = test_client();
    etcd_session *session = NULL;
    etcd_registration *registration = NULL;
    etcd_kv_response *before = NULL;
    etcd_lease_info *info = NULL;
    etcd_leases *leases = NULL;
    etcd_context *context = NULL;

    FINE(etcd_session_new(client, NULL, 600000, &session, &error));
    context = etcd_session_context(session, NULL);
    FINE(etcd_registration_new(client, test_key("service"), ETCD_STRLEN, "parent", ETCD_STRLEN, 600000, &registration, &error));
    FINE(etcd_registration_wait(registration, context, &error));
    FINE(etcd_kv_get(client, context, test_key("service"), ETCD_STRLEN, NULL, &before, &error));

    run_child(client, session, registration);
    FINE(etcd_lease_get(client, NULL, etcd_kv_lease(etcd_kv_response_get(before, 0)), 1, &info, &error));
    FINE(etcd_lease_list(client, NULL, &leases, &error));
    FINE(etcd_session_close(session, NULL, &error));

    etcd_future_free(etcd_session_new_async(client, NULL, 0));
    FINE(etcd_client_close(client, 20000, &error));
    etcd_client_free(client);
    CHECK_STATUS(ETCD_ERR_CLOSED, etcd_registration_wait(registration, NULL, &error), &error, "a wait after the close");
    etcd_registration_free(registration);
    etcd_session_free(session);

    HARMLESS(etcd_context_status(context) == ETCD_ERR_CANCELED);
    HARMLESS(etcd_leases_len(leases) >= 2);
    CHECK_TEXT(test_key("service"), etcd_lease_info_key(info, 0, NULL), "the key of the registration's lease");
    etcd_context_free(context);
    etcd_leases_free(leases);
    etcd_lease_info_free(info);
    etcd_kv_response_free(before);
    return checks_done();
}
