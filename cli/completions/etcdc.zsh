#compdef etcdc
# The program writes its own completion, which replaces this function.
eval "$(etcdc generate zsh)"
_etcdc "$@"
