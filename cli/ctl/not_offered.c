#include "not_offered.h"

#include "ctl.h"
#include "errors.h"
#include "text.h"

#include <string.h>

static const struct {
    const char *name, *next; /* `next` is its subcommand or flag; "" = any */
    const char *advice;
} missing[] = {
    {"snapshot", "restore", "'snapshot restore' works on etcd's files: run 'etcdutl snapshot restore', which comes with etcd"},
    {"snapshot", "status", "'snapshot status' works on etcd's files: run 'etcdutl snapshot status', which comes with etcd"},
    {"defrag", "--data-dir", "'defrag --data-dir' works on etcd's files: run 'etcdutl defrag', which comes with etcd"},
    {"check", "", "'check' is not offered: run it with etcd's own etcdctl"},
    {"diagnosis", "", "'diagnosis' is not offered: run it with etcd's own etcdctl, or see 'endpoint status --cluster'"},
};

enum { MISSING_COUNT = sizeof missing / sizeof missing[0] };

static void refuse_if_listed(const char *name, const char *word)
{
    for (size_t i = 0; i < MISSING_COUNT; i++) {
        size_t length = strlen(missing[i].next);
        bool is_next = length == 0 || (starts_with(word, missing[i].next) && (word[length] == '\0' || word[length] == '='));
        if (is_next && strcmp(missing[i].name, name) == 0) fail(CTL_ERROR, "%s", missing[i].advice);
    }
}

/* The flags of these commands are unknown here, so a word that is no command may be the value of one, and is passed over. */
void refuse_if_not_offered(int count, const struct word *words)
{
    const char *name = NULL;
    bool may_be_value = false;

    for (int i = 0; i < count && strcmp(words[i].text, "--") != 0; i++) {
        const char *word = words[i].text, *value = NULL;
        enum flag flag = find_flag(word, &value);
        if (flag != NO_FLAG) {
            i += !value && flag_descriptions[flag].value;
            may_be_value = false;
            continue;
        }
        refuse_if_listed(name ? name : word, name ? word : "");
        if (!name && ctl_has_command(word)) name = word;
        else if (word[0] != '-' && !may_be_value) return;
        may_be_value = word[0] == '-' && !strchr(word, '=');
    }
}
