/* completion: prints a script for the command `etcdctl`. It asks the program for the candidates (usage.c), so it never gets old. */
#include "commands.h"
#include "errors.h"

#include <stdio.h>
#include <string.h>

static const struct {
    const char *shell, *script;
} scripts[] = {
    {"bash", "# Load with: source <(etcdctl completion bash)\n"
             "_etcdctl() {\n"
             "    # Not COMP_WORDS, which bash splits at '=' and ':'.\n"
             "    local IFS=$' \\t\\n' line=${COMP_LINE:0:COMP_POINT} words\n"
             "    read -ra words <<<\"$line\"\n"
             "    [[ $line != *[[:space:]] ]] || words+=('')\n"
             "    local candidates=$(\"${words[0]}\" __complete \"${words[@]:1}\" 2>/dev/null)\n"
             "    COMPREPLY=($(compgen -W \"$candidates\" -- \"${words[${#words[@]} - 1]}\"))\n"
             "}\n"
             "complete -o default -F _etcdctl etcdctl\n"},
    {"zsh", "#compdef etcdctl\n"
            "# Save as _etcdctl in a directory of fpath, or load with: source <(etcdctl completion zsh)\n"
            "_etcdctl() {\n"
            "    compadd -- ${(f)\"$($words[1] __complete \"${(@)words[2,CURRENT]}\" 2>/dev/null)\"} || _files\n"
            "}\n"
            "if [[ $CURRENT ]]; then _etcdctl; else compdef _etcdctl etcdctl; fi\n"},
    {"fish", "# Load with: etcdctl completion fish | source\n"
             "function __etcdctl_candidates\n"
             "    set -l words (commandline -opc)\n"
             "    set -l current (commandline -ct)\n"
             "    $words[1] __complete $words[2..-1] \"$current\" 2>/dev/null\n"
             "end\n"
             "complete -c etcdctl -f -a '(__etcdctl_candidates)'\n"
             "complete -c etcdctl -l cacert -l cert -l key -rF\n"},
};

int ctl_completion(const struct command_line *line)
{
    for (size_t i = 0; i < sizeof scripts / sizeof scripts[0]; i++) {
        if (strcmp(scripts[i].shell, line->arguments[0].text) != 0) continue;
        fputs(scripts[i].script, stdout);
        return CTL_OK;
    }
    fail(CTL_ERROR, "there is completion for bash, zsh and fish, but not for '%s'", line->arguments[0].text);
}
