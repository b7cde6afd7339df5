#compdef etcdc
# Completion of etcdc for zsh. It contacts no server.

local -a etcdc_commands=(
    'get:print the value of a key'
    'set:set a key'
    'mk:make a directory'
    'rm:delete a key or directory'
    'ls:list the keys in a directory'
    'watch:print changes as they happen'
    'migrate:copy keys from the v2 store to v3'
    'members:list the members of the cluster'
    'health:check the health of each member'
    'version:print the versions of library, server and cluster'
    'help:print the usage'
    'ctl:run a command of etcdctl'
)
local -a specs=(
    '--endpoints=[connect to these URLs]:comma-separated URLs: '
    '--timeout=[limit the time of the whole call]:seconds (0 for no limit): '
    '--cacert=[trust only these certificate authorities]:PEM file:_files'
    '--cert=[use this client certificate]:PEM file:_files'
    '--key=[use this private key for the client certificate]:PEM file:_files'
    '--key-password=[open an encrypted key with this password]:password: '
    '--user=[authenticate as this user]:etcd user: '
    '--protocol=[use this API of etcd]:protocol:(auto v2 v3)'
    '--v3-root=[on etcd v3, work below this path]:key path: '
    '--json[print one JSON object on each line]'
    '*'{-v,--verbose}'[print indexes and failed endpoints; twice, every attempt]'
    '(- : *)'{-h,--help}'[print the usage]'
    '(- : *)--version[print the version of the library]'
    '1:command: '
)
local -a consistency=('(--stale)--quorum[read through the majority]' '(--quorum)--stale[read from one member alone]')
local recursive='--recursive[include everything below]'
local ttl='--ttl=[expire after this time]:seconds: '
local -a comparisons=(
    '(--create)--prev-value=[require this previous value]:value: '
    '(--create)--prev-index=[require this index of the last change]:index: '
)

if ((CURRENT > 2)) && [[ $words[2] == ctl && $words[CURRENT-1] != --(cacert|cert|key) ]]; then
    [[ $PREFIX != -* && ${words[1,CURRENT-1]} == *' '(import|snapshot' 'save)(| *) ]] && _files && return
    compadd -- ${(f)"$($words[1] ctl __complete "${(@)words[3,CURRENT]}" 2>/dev/null)"}
    return
fi

# The command is the first word that is neither an option nor the value of one.
local -i i
for ((i = 2; i < CURRENT; i++)); do
    case $words[i] in
    --(endpoints|timeout|cacert|cert|key|key-password|user|v3-root|ttl|prev-value|prev-index|after|count)) ((i++)) ;;
    --(protocol|to|to-(cacert|cert|key|key-password|user|v3-root))) ((i++)) ;;
    [^-]*) break ;;
    esac
done
# _arguments would mistake a command's option for the command, as in: etcdc --ttl 5 set
if ((i == CURRENT)) && [[ $PREFIX != -* ]]; then
    _describe -t commands command etcdc_commands
    return
elif ((i > CURRENT)) && [[ $specs != *$words[CURRENT-1]=* ]]; then
    return 1
fi

((i < CURRENT)) && case $words[i] in
get) specs+=('2:key: ' $consistency '--print-value-only[print the value without a newline]') ;;
set)
    specs+=(
        '2:key: ' '3:value (- for standard input): ' $ttl $comparisons
        '(--update --prev-value --prev-index)--create[set only a key that does not exist]'
        '(--create)--update[set only a key that exists]'
    )
    ;;
mk) specs+=('2:directory: ' $ttl) ;;
rm) specs+=('2:key: ' $comparisons "(--dir)$recursive" '(--recursive)--dir[delete an empty directory]') ;;
ls) specs+=('2::directory: ' $consistency $recursive '--tree[list everything below as a tree]' '--long[list with index, TTL and value]') ;;
watch)
    specs+=(
        '2:key: ' $recursive
        '--after=[begin with the first change after this index]:index: '
        '--count=[end after this many changes]:number of changes: '
        '--print-value-only[print only the values]'
    )
    ;;
migrate)
    specs+=(
        '*:key or directory: '
        '--dry-run[only tell what would be done]'
        '--follow[apply changes after the copy]'
        '--verify[only compare both sides]'
        '--renumber[give in-order keys new names]'
        '--directory-ttls[carry the TTLs of directories over]'
        '--no-markers[write no keys for directories]'
        '--force[overwrite what others have written over v3]'
        '--to=[copy to the cluster at these URLs]:comma-separated URLs: '
        '--to-cacert=[trust only these authorities for the destination]:PEM file:_files'
        '--to-cert=[use this client certificate for the destination]:PEM file:_files'
        '--to-key=[use this private key for the destination]:PEM file:_files'
        '--to-key-password=[open the key for the destination with this password]:password: '
        '--to-user=[authenticate as this user at the destination]:etcd user: '
        '--to-v3-root=[put the copies below this path]:key path: '
    )
    ;;
esac

_arguments -s -S $specs
