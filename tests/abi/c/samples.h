/* Arguments and checks for the calls that scripts/generate/c-tests writes. */
#ifndef SAMPLES_H
#define SAMPLES_H

#include "check.h"

#define EXPECT(function, condition) CHECK((condition), "%s: %s", #function, #condition)

/* A child is silent unless it fails, because a test may fork thousands. */
#define EXPECT_IN_CHILD(function, condition)                                     \
    do {                                                                         \
        if (!(condition)) {                                                      \
            dprintf(1, "# %s in a child: expected %s\n", #function, #condition); \
            return false;                                                        \
        }                                                                        \
    } while (0)

/* A call that is wrongly accepted then reaches only the tests' own etcd. */
static inline const char *sample_url(void)
{
    const char *url = getenv("ETCD_ENDPOINTS");
    if (url == NULL) bail_out("ETCD_ENDPOINTS is not set");
    return url;
}

static inline etcd_strings *sample_strings(const char *text)
{
    etcd_strings *list = etcd_strings_new();
    if (etcd_strings_add(list, text) != ETCD_OK) bail_out("no list");
    return list;
}

/* A name server is an address and a port, and not a URL. */
static inline etcd_strings *sample_name_servers(void)
{
    const char *port = strrchr(sample_url(), ':');
    char address[32];
    if (port == NULL) bail_out("ETCD_ENDPOINTS has no port");
    snprintf(address, sizeof address, "127.0.0.1:%ld", strtol(port + 1, NULL, 10));
    return sample_strings(address);
}

static inline void sample_drop(void *drops)
{
    ++*(int *)drops;
}

/* Whether the error has this status, has these words in its message, and says that nothing was written. */
static inline bool is_refusal(const etcd_error *failure, etcd_status status, const char *words)
{
    const char *message = failure == NULL ? "no error object" : etcd_error_message(failure);
    bool ok = etcd_error_status(failure) == status && strstr(message, words) != NULL && etcd_error_outcome(failure) == ETCD_NOT_APPLIED;
    if (!ok) fprintf(stderr, "# got %s: %s\n", etcd_status_name(etcd_error_status(failure)), message);
    return ok;
}

/* Whether the future has already ended with such an error. Frees the future. */
static inline bool brings_refusal(etcd_future *future, etcd_status status, const char *words)
{
    etcd_error *failure = NULL;
    bool ended = etcd_future_is_ready(future) && etcd_future_wait(future, 0) == ETCD_OK && etcd_future_wait(future, -1) == ETCD_OK;
    etcd_status taken = etcd_future_take(future, &failure);
    bool ok = is_refusal(failure, status, words) && ended && taken == status;
    etcd_error_free(failure);
    etcd_future_free(future);
    return ok;
}

/* Frees the context. */
static inline etcd_status status_of_new_context(etcd_context *context)
{
    etcd_status status = etcd_context_status(context);
    etcd_context_free(context);
    return status;
}

#endif
