# Completion of etcdc for fish. It contacts no server.

# Succeeds if the command before the cursor is one of the arguments; '' stands for no command yet.
function __etcdc_command_is
    set -l with_value --{endpoints,timeout,cacert,cert,key,key-password,user,v3-root,ttl,prev-value,prev-index,after,count}
    set -a with_value --protocol --to --to-{cacert,cert,key,key-password,user,v3-root}
    set -l words (commandline -opc)
    set -e words[1]
    while string match -q -- '-*' "$words[1]"
        if contains -- $words[1] $with_value
            set -q words[2]; or return 1
            set -e words[2]
        end
        set -e words[1]
    end
    contains -- "$words[1]" $argv
end

function __etcdc_ctl_candidates
    set -l words (commandline -opc)
    set -l current (commandline -ct)
    $words[1] ctl __complete $words[3..-1] "$current" 2>/dev/null
end

# Keys and values are not file names.
complete -c etcdc -f

complete -c etcdc -n '__etcdc_command_is ""' -a get -d 'Print the value of a key'
complete -c etcdc -n '__etcdc_command_is ""' -a set -d 'Set a key'
complete -c etcdc -n '__etcdc_command_is ""' -a mk -d 'Make a directory'
complete -c etcdc -n '__etcdc_command_is ""' -a rm -d 'Delete a key or directory'
complete -c etcdc -n '__etcdc_command_is ""' -a ls -d 'List the keys in a directory'
complete -c etcdc -n '__etcdc_command_is ""' -a watch -d 'Print changes as they happen'
complete -c etcdc -n '__etcdc_command_is ""' -a migrate -d 'Copy keys from the v2 store to v3'
complete -c etcdc -n '__etcdc_command_is ""' -a members -d 'List the members of the cluster'
complete -c etcdc -n '__etcdc_command_is ""' -a health -d 'Check the health of each member'
complete -c etcdc -n '__etcdc_command_is ""' -a version -d 'Print the versions of library, server and cluster'
complete -c etcdc -n '__etcdc_command_is ""' -a help -d 'Print the usage'
complete -c etcdc -n '__etcdc_command_is ""' -a ctl -d 'Run a command of etcdctl'
complete -c etcdc -n '__etcdc_command_is ctl' -a '(__etcdc_ctl_candidates)'
complete -c etcdc -n '__etcdc_command_is ctl; and __fish_seen_subcommand_from import save' -F

complete -c etcdc -l endpoints -x -d 'Connect to these comma-separated URLs'
complete -c etcdc -n 'not __etcdc_command_is ctl' -l timeout -x -d 'Limit the whole call to this many seconds'
complete -c etcdc -l cacert -rF -d 'Trust only these certificate authorities'
complete -c etcdc -l cert -rF -d 'Use this client certificate'
complete -c etcdc -l key -rF -d 'Use this private key for the client certificate'
complete -c etcdc -l key-password -x -d 'Open an encrypted key with this password'
complete -c etcdc -l user -x -d 'Authenticate as this user'
complete -c etcdc -n 'not __etcdc_command_is ctl' -l protocol -xa 'auto v2 v3' -d 'Use this API of etcd'
complete -c etcdc -n 'not __etcdc_command_is ctl' -l v3-root -x -d 'On etcd v3, work below this path'
complete -c etcdc -n 'not __etcdc_command_is ctl' -l json -d 'Print one JSON object on each line'
complete -c etcdc -n 'not __etcdc_command_is ctl' -s v -l verbose -d 'Print indexes and failed endpoints; twice, every attempt'
complete -c etcdc -s h -l help -d 'Print the usage'
complete -c etcdc -n 'not __etcdc_command_is ctl' -l version -d 'Print the version of the library'

complete -c etcdc -n '__etcdc_command_is get ls' -l quorum -d 'Read through the majority'
complete -c etcdc -n '__etcdc_command_is get ls' -l stale -d 'Read from one member alone'
complete -c etcdc -n '__etcdc_command_is get' -l print-value-only -d 'Print the value without a newline'
complete -c etcdc -n '__etcdc_command_is set mk' -l ttl -x -d 'Expire after this many seconds'
complete -c etcdc -n '__etcdc_command_is set rm' -l prev-value -x -d 'Require this previous value'
complete -c etcdc -n '__etcdc_command_is set rm' -l prev-index -x -d 'Require this index of the last change'
complete -c etcdc -n '__etcdc_command_is set' -l create -d 'Set only a key that does not exist'
complete -c etcdc -n '__etcdc_command_is set' -l update -d 'Set only a key that exists'
complete -c etcdc -n '__etcdc_command_is rm' -l dir -d 'Delete an empty directory'
complete -c etcdc -n '__etcdc_command_is rm ls watch' -l recursive -d 'Include everything below'
complete -c etcdc -n '__etcdc_command_is ls' -l tree -d 'List everything below as a tree'
complete -c etcdc -n '__etcdc_command_is ls' -l long -d 'List with index, TTL and value'
complete -c etcdc -n '__etcdc_command_is watch' -l after -x -d 'Begin with the first change after this index'
complete -c etcdc -n '__etcdc_command_is watch' -l count -x -d 'End after this many changes'
complete -c etcdc -n '__etcdc_command_is watch' -l print-value-only -d 'Print only the values'
complete -c etcdc -n '__etcdc_command_is migrate' -l dry-run -d 'Only tell what would be done'
complete -c etcdc -n '__etcdc_command_is migrate' -l follow -d 'Apply changes after the copy'
complete -c etcdc -n '__etcdc_command_is migrate' -l verify -d 'Only compare both sides'
complete -c etcdc -n '__etcdc_command_is migrate' -l renumber -d 'Give in-order keys new names'
complete -c etcdc -n '__etcdc_command_is migrate' -l directory-ttls -d 'Carry the TTLs of directories over'
complete -c etcdc -n '__etcdc_command_is migrate' -l no-markers -d 'Write no keys for directories'
complete -c etcdc -n '__etcdc_command_is migrate' -l force -d 'Overwrite what others have written over v3'
complete -c etcdc -n '__etcdc_command_is migrate' -l to -x -d 'Copy to the cluster at these URLs'
complete -c etcdc -n '__etcdc_command_is migrate' -l to-cacert -rF -d 'Trust only these authorities for the destination'
complete -c etcdc -n '__etcdc_command_is migrate' -l to-cert -rF -d 'Use this client certificate for the destination'
complete -c etcdc -n '__etcdc_command_is migrate' -l to-key -rF -d 'Use this private key for the destination'
complete -c etcdc -n '__etcdc_command_is migrate' -l to-key-password -x -d 'Open the key for the destination with this password'
complete -c etcdc -n '__etcdc_command_is migrate' -l to-user -x -d 'Authenticate as this user at the destination'
complete -c etcdc -n '__etcdc_command_is migrate' -l to-v3-root -x -d 'Put the copies below this path'
