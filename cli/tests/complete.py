"""complete.py SHELL FILE: completes each line of stdin in a real shell that has read the completion FILE.

Prints "LINE|CANDIDATES" for each, sorted and unquoted. Nothing that is typed is executed.
"""

import os
import pty
import re
import shlex
import subprocess
import sys

# Tab inserts all candidates. Ctrl-T prints the line between two control characters and clears it.
SETUP = {
    "bash": r"""
        . "$COMPLETION"
        show() { printf '\2%s\3' "$READLINE_LINE"; READLINE_LINE=; }
        bind '"\t": insert-completions'
        bind -x '"\C-t": show'
    """,
    "zsh": r"""
        mkdir -p ~/functions && cp "$COMPLETION" ~/functions/_"$(sed -n '1s/^#compdef //p' "$COMPLETION")"
        # compinit reads every file in fpath, so keep only the directories that are needed.
        fpath=(~/functions ${^fpath}/(compinit|_arguments|_files|_redirect)(N:h))
        autoload -U compinit && compinit -u -D
        zstyle ':completion:*' verbose no
        insert_all() { _main_complete; compstate[insert]=all; compstate[list]=; }
        show() { printf '\2%s\3' "$BUFFER"; BUFFER=; }
        zle -C insert_all complete-word insert_all
        zle -N show
        bindkey -e '^I' insert_all '^T' show
    """,
}
WITHOUT_CONFIGURATION = {"bash": "--norc", "zsh": "-f"}


def read_until(terminal: int, pattern: bytes) -> str:
    output = b""
    while not (match := re.search(pattern, output)):
        output += os.read(terminal, 4096)
    return match[1].decode()


def complete_on_terminal(shell: str, file: str, lines: list[str]) -> list[list[str]]:
    child, terminal = pty.fork()
    if child == 0:
        environment = dict(os.environ, COMPLETION=file, SETUP=SETUP[shell], TERM="vt100", INPUTRC=os.devnull, HISTFILE=os.devnull)
        os.execvpe(shell, [shell, WITHOUT_CONFIGURATION[shell], "-i"], environment)
    # The quotes keep the echo of this line from looking like the prompt.
    os.write(terminal, b'eval "$SETUP"; PS1=rea""dy:\n')
    read_until(terminal, b"(ready:)")
    results = []
    for line in lines:
        os.write(terminal, line.encode() + b"\t\x14")
        completed = read_until(terminal, b"\x02(.*)\x03")
        results.append([] if completed == line else shlex.split(completed[line.rindex(" ") :]))
    os.close(terminal)
    os.waitpid(child, 0)
    return results


def complete_in_fish(file: str, lines: list[str]) -> list[list[str]]:
    script = r"source $argv[1]; for line in $argv[2..]; complete -C $line; printf '\0'; end"
    output = subprocess.check_output(["fish", "--no-config", "-c", script, file, *lines], text=True)
    return [[row.split("\t")[0] for row in rows.splitlines()] for rows in output.split("\0")[:-1]]


def main() -> None:
    shell, file = sys.argv[1:]
    lines = sys.stdin.read().splitlines()
    results = complete_in_fish(file, lines) if shell == "fish" else complete_on_terminal(shell, file, lines)
    for line, candidates in zip(lines, results):
        # zsh appends '=' to an option that takes a value.
        print(f"{line}|{' '.join(sorted(candidate.rstrip('=') for candidate in candidates))}")


if __name__ == "__main__":
    main()
