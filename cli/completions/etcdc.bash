# Completion of etcdc for bash 4 and newer. It needs no bash-completion package and contacts no server.

# Fills the caller's `words` with the words up to the cursor. Joins what bash splits at '=' and ':', as in --endpoints=http://a:1.
_etcdc_read_words() {
    local line=${COMP_LINE:0:COMP_POINT} piece word='' i
    for ((i = 0; i <= COMP_CWORD; i++)); do
        if [[ $line == [[:space:]]* ]]; then
            words+=("$word")
            word='' line=${line#"${line%%[![:space:]]*}"}
        fi
        piece=${line:0:${#COMP_WORDS[i]}}
        word+=$piece line=${line:${#piece}}
    done
    words+=("$word")
}

_etcdc() {
    local commands='get set mk rm ls watch migrate members health version help ctl'
    local options='--endpoints --timeout --cacert --cert --key --key-password --user --protocol --v3-root --json'
    options+=' -v --verbose -h --help --version'
    local with_file='--cacert --cert --key --to-cacert --to-cert --to-key'
    local with_value="$with_file --endpoints --timeout --key-password --user --v3-root --ttl --prev-value --prev-index --after --count"
    with_value+=' --protocol --to --to-key-password --to-user --to-v3-root'
    local words=() word command='' value_of='' options_ended='' candidates=''
    local IFS=$' \t\n'

    _etcdc_read_words
    local current=${words[${#words[@]} - 1]}
    for word in "${words[@]:1:${#words[@]}-2}"; do
        if [[ $value_of ]]; then
            value_of=''
        elif [[ $options_ended || $word != -* ]]; then
            command=${command:-$word}
        elif [[ $word == -- ]]; then
            options_ended=yes
        elif [[ " $with_value " == *" $word "* ]]; then
            value_of=$word
        fi
    done
    [[ $value_of || $options_ended || $current != --*=* ]] || value_of=${current%%=*}

    if [[ ${words[1]} == ctl && $command && ! $value_of && ! $options_ended ]]; then
        mapfile -t COMPREPLY < <(compgen -W "$("${words[0]}" ctl __complete "${words[@]:2}" 2>/dev/null)" -- "$current")
        [[ ${words[*]} != *' import '* && ${words[*]} != *' snapshot save '* ]] || compopt -o default
        return
    fi
    case $command in
    get) options+=' --quorum --stale --print-value-only' ;;
    set) options+=' --ttl --prev-value --prev-index --create --update' ;;
    mk) options+=' --ttl' ;;
    rm) options+=' --dir --recursive --prev-value --prev-index' ;;
    ls) options+=' --recursive --tree --long --quorum --stale' ;;
    watch) options+=' --recursive --after --count --print-value-only' ;;
    migrate)
        options+=' --dry-run --follow --verify --renumber --force --directory-ttls --no-markers'
        options+=' --to --to-cacert --to-cert --to-key --to-key-password --to-user --to-v3-root'
        ;;
    esac

    # Readline's own completion of file names handles quoting and '~'.
    if [[ $current == [\<\>]* || ${word-} == *[\<\>] ]]; then
        compopt -o default
    elif [[ $value_of == --protocol ]]; then
        candidates='auto v2 v3' current=${current#*=}
    elif [[ $value_of ]]; then
        [[ " $with_file " != *" $value_of "* ]] || compopt -o default
    elif [[ $current == -* && ! $options_ended ]]; then
        candidates=$options
    elif [[ ! $command ]]; then
        candidates=$commands
    fi
    mapfile -t COMPREPLY < <(compgen -W "$candidates" -- "$current")
}

complete -F _etcdc etcdc
