# Print an optspec for argparse to handle cmd's options that are independent of any subcommand.
function __fish_etcdc_global_optspecs
    string join \n endpoints= timeout= cacert= cert= key= key-password= user= protocol= v3-root= json v/verbose h/help version
end

function __fish_etcdc_needs_command
    # Figure out if the current invocation already has a command.
    set -l cmd (commandline -opc)
    set -e cmd[1]
    argparse -s (__fish_etcdc_global_optspecs) -- $cmd 2>/dev/null
    or return
    if set -q argv[1]
        # Also print the command, so this can be used to figure out what it is.
        echo $argv[1]
        return 1
    end
    return 0
end

function __fish_etcdc_using_subcommand
    set -l cmd (__fish_etcdc_needs_command)
    test -z "$cmd"
    and return 1
    contains -- $cmd[1] $argv
end

complete -c etcdc -n "__fish_etcdc_needs_command" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_needs_command" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_needs_command" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_needs_command" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_needs_command" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_needs_command" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_needs_command" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_needs_command" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_needs_command" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_needs_command" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_needs_command" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_needs_command" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_needs_command" -l version -d 'Print the version, without contacting a server'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "get" -d 'Print a key\'s value and a newline'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "set" -d 'Set a key'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "mk" -d 'Make a directory'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "rm" -d 'Delete a key or a directory'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "ls" -d 'List keys, one on a line'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "watch" -d 'Print changes until SIGINT or SIGTERM'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "migrate" -d 'Copy keys from the v2 store to the keys API over v3'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "ctl" -d 'Run a command of etcdctl, or export, import or history'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "health" -d 'Show the state of the cluster and of each member'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "members" -d 'List the members of the cluster'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "version" -d 'Print the versions of library, server and cluster'
complete -c etcdc -n "__fish_etcdc_needs_command" -f -a "help" -d 'Print the help of a command'
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l quorum -d 'Make a quorum read, which sees all earlier writes'
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l stale -d 'Read one member\'s own copy, which can lack the latest writes'
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l print-value-only -d 'Print the bytes of the value and no newline'
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_using_subcommand get" -l version -d 'Print the version, without contacting a server'
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l ttl -d 'Expire after this many whole seconds' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l prev-value -d 'Write only if the key has this value, which cannot be empty' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l prev-index -d 'Write only if the last change was at this index' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l create -d 'Set only a key that does not exist'
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l update -d 'Set only a key that exists'
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_using_subcommand set" -l version -d 'Print the version, without contacting a server'
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l ttl -d 'Expire after this many whole seconds' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_using_subcommand mk" -l version -d 'Print the version, without contacting a server'
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l prev-value -d 'Write only if the key has this value, which cannot be empty' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l prev-index -d 'Write only if the last change was at this index' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l dir -d 'Delete an empty directory'
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l recursive -d 'Delete a directory with everything below it'
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_using_subcommand rm" -l version -d 'Print the version, without contacting a server'
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l recursive -d 'Include everything below the directory'
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l tree -d 'List as a tree, with everything below'
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l long -d 'List with the index of the last change, the TTL in seconds (0 = none) and the value'
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l quorum -d 'Make a quorum read, which sees all earlier writes'
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l stale -d 'Read one member\'s own copy, which can lack the latest writes'
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_using_subcommand ls" -l version -d 'Print the version, without contacting a server'
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l after -d 'Begin with the first change after this index' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l count -d 'End after this many changes' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l recursive -d 'Include everything below the key'
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l print-value-only -d 'Print only the values, one per line'
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_using_subcommand watch" -l version -d 'Print the version, without contacting a server'
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l to -d 'Copy to the cluster at these endpoints' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l to-cacert -d 'The CAs for the cluster of --to' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l to-cert -d 'The client certificate for the cluster of --to' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l to-key -d 'The private key of --to-cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l to-key-password -d 'The password of that key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l to-user -d 'The user of the destination' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l to-v3-root -d 'Put the copies below this path; by default, below that of --v3-root' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l dry-run -d 'Write nothing, and tell what would be done; with -v, for each key'
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l follow -d 'After the copy, apply changes and refreshes until SIGINT or SIGTERM'
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l verify -d 'Write nothing, and compare both sides; exit with 3 if they differ'
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l renumber -d 'Give in-order keys new names, in the same order'
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l directory-ttls -d 'Carry the TTLs of directories over'
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l no-markers -d 'Write no keys for directories, such as /a/ for /a'
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l force -d 'Let the source win over what others have written or deleted over v3'
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_using_subcommand migrate" -l version -d 'Print the version, without contacting a server'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "get" -d 'Print keys and values'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "put" -d 'Set a key; without VALUE, to stdin'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "del" -d 'Delete keys'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "txn" -d 'Run a transaction from stdin'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "watch" -d 'Print changes'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "history" -d 'Print a key\'s versions, newest first'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "export" -d 'Print keys at one revision, as lines of JSON'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "import" -d 'Write the keys of an export; without FILE, from stdin'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "compaction" -d 'Discard the history before a revision'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "lease" -d 'Grant, renew, list and revoke leases'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "lock" -d 'Hold a lock while PROGRAM runs, or until a signal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "elect" -d 'Become the leader until a signal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "member" -d 'List and change the members'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "move-leader" -d 'Make a member the leader'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "endpoint" -d 'Ask each endpoint for its health, status or hash'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "alarm" -d 'List and clear the alarms'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "defrag" -d 'Shrink each endpoint\'s database'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "snapshot" -d 'Save a member\'s database'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "downgrade" -d 'Prepare the cluster for the previous version of etcd'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "make-mirror" -d 'Copy keys to another cluster, and keep them current'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "auth" -d 'Switch authentication on and off'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "user" -d 'Manage users'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "role" -d 'Manage roles and their permissions'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "completion" -d 'Print a script that completes the command etcdctl'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and not __fish_seen_subcommand_from get put del txn watch history export import compaction lease lock elect member move-leader endpoint alarm defrag snapshot downgrade make-mirror auth user role completion version" -f -a "version" -d 'Print the version of this program'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l rev -d 'Read at this revision' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l limit -d 'At most this many keys' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l sort-by -d 'KEY, VERSION, CREATE, MODIFY or VALUE' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l order -d 'ASCEND or DESCEND' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l consistency -d 'Linearizable, or from one member alone' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l min-create-rev -d 'Omit keys created earlier' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l max-create-rev -d 'Omit keys created later' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l min-mod-rev -d 'Omit keys last changed earlier' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l max-mod-rev -d 'Omit keys last changed later' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l prefix -d 'All keys that begin with KEY'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l from-key -d 'All keys from KEY on'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l keys-only -d 'Omit the values'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l count-only -d 'Only count; needs -w fields or -w json'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l print-value-only -d 'Omit the keys; needs -w simple'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l stream -d 'Read any number of keys, page by page; only in ascending order of keys'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from get" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l lease -d 'Attach the key to this lease' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l prev-kv -d 'Also print the previous key and value'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l ignore-value -d 'Keep the key\'s value'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l ignore-lease -d 'Keep the key\'s lease'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from put" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l prefix -d 'All keys that begin with KEY'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l from-key -d 'All keys from KEY on'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l range -d 'Delete up to RANGE_END without the warning and its pause'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l prev-kv -d 'Also print the deleted keys and values'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from del" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -s i -l interactive -d 'Prompt for each list'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from txn" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l rev -d 'Begin with the changes of this revision' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l prefix -d 'All keys that begin with KEY'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l prev-kv -d 'Also print the previous keys and values'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l progress-notify -d 'After 5 s without changes, print the revision that has been reached'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -s i -l interactive -d 'Read lines of \'watch ...\' and \'progress\' from stdin'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from watch" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l limit -d 'At most this many versions' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l rev -d 'Begin at this revision, where a deleted key can still be found' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from history" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l rev -d 'Read at this revision' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from export" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l prefix -d 'Only the keys that begin with this' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l dest-prefix -d 'Replace the prefix with this' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l no-dest-prefix -d 'Remove the prefix'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l skip-leased -d 'Leave out the keys that had a lease'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l keep-leased -d 'Write the keys that had a lease, which then never expire'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from import" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l physical -d 'Wait until the history has left the database'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from compaction" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -f -a "grant" -d 'Create a lease'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -f -a "revoke" -d 'End a lease and delete its keys'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -f -a "timetolive" -d 'Print what is left of a lease'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -f -a "list" -d 'List the leases'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lease" -f -a "keep-alive" -d 'Renew a lease until a signal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l ttl -d 'How long the lock outlives a crash' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l shared -d 'Hold the lock as a reader, together with other readers'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from lock" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -s l -l listen -d 'Print each leader'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from elect" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -f -a "list" -d 'List the members'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -f -a "add" -d 'Add a member'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -f -a "remove" -d 'Remove a member'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -f -a "update" -d 'Change a member\'s peer URLs'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from member" -f -a "promote" -d 'Give a learner a vote'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from move-leader" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -f -a "health" -d 'Check each endpoint for a quorum and alarms'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -f -a "status" -d 'Print each endpoint\'s version, size and Raft state'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from endpoint" -f -a "hashkv" -d 'Print the hash of each endpoint\'s history'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -f -a "list" -d 'List the alarms'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from alarm" -f -a "disarm" -d 'Clear all alarms'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l cluster -d 'Use the client URLs of all members'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from defrag" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from snapshot" -f -a "save" -d 'Save one endpoint\'s database'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -f -a "validate" -d 'Check that the cluster can go back to a version'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -f -a "enable" -d 'Prepare the cluster for that version'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from downgrade" -f -a "cancel" -d 'Cancel a downgrade'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l prefix -d 'Only the keys that begin with this' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l dest-prefix -d 'Replace the prefix with this' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l rev -d 'Make no first copy, and begin with the changes of this revision' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l max-txn-ops -d 'The destination\'s limit for a transaction' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l dest-cacert -d '--cacert for the destination' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l dest-cert -d '--cert for the destination' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l dest-key -d '--key for the destination' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l dest-user -d '--user for the destination' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l dest-password -d '--password for the destination' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l no-dest-prefix -d 'Remove the prefix'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l dest-insecure-transport -d '=false uses TLS for the destination'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from make-mirror" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -f -a "enable" -d 'Require a login'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -f -a "disable" -d 'Stop requiring a login'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from auth" -f -a "status" -d 'Print whether a login is required'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -f -a "add" -d 'Add a user'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -f -a "delete" -d 'Delete a user'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -f -a "get" -d 'Print a user\'s roles'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -f -a "list" -d 'List the users'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -f -a "passwd" -d 'Change a password'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -f -a "grant-role" -d 'Give a user a role'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from user" -f -a "revoke-role" -d 'Take a role from a user'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -f -a "add" -d 'Add a role'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -f -a "delete" -d 'Delete a role'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -f -a "get" -d 'Print a role\'s permissions'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -f -a "list" -d 'List the roles'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -f -a "grant-permission" -d 'Permit keys'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from role" -f -a "revoke-permission" -d 'Take a permission back'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from completion" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l endpoints -d 'URLs or HOST:PORT, with commas between; default 127.0.0.1:2379' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -s d -l discovery-srv -d 'Take the endpoints from this domain\'s SRV records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l discovery-srv-name -d 'The suffix of the service in those records' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l cacert -d 'Trust only these certificate authorities' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l cert -d 'The client\'s certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l key -d 'The private key of that certificate' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l key-password -d 'The password of an encrypted key, also of that in --dest-key' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l user -d 'Log in; a missing password is asked for, or without a terminal read from stdin' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l password -d 'The user\'s password' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l auth-jwt-token -d 'Send this token, and do not log in' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l dial-timeout -d 'The limit for connecting; default 2s' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l command-timeout -d 'The limit for a request; default 5s, and none for defrag and snapshot' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l keepalive-time -d 'No effect: connections are always checked' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l keepalive-timeout -d 'No effect' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l max-request-bytes -d 'No effect: the server\'s limit applies' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l max-recv-bytes -d 'The limit for a response, in bytes or as in 64MiB; default 2 GiB' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -s w -l write-out -d 'simple, json, fields, table or protobuf' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l compat -d '3.4 to 3.7, or none: wait for etcd, withhold stdin and print the status as that etcdctl does' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l insecure-discovery -d '=false ignores discovered endpoints without TLS'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l insecure-transport -d '=false uses TLS for HOST:PORT'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l insecure-skip-tls-verify -d 'Accept any server certificate'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l hex -d 'Print bytes and IDs in hexadecimal'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -l debug -d 'Log every attempt'
complete -c etcdc -n "__fish_etcdc_using_subcommand ctl; and __fish_seen_subcommand_from version" -s h -l help -d 'Describe the command'
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_using_subcommand health" -l version -d 'Print the version, without contacting a server'
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_using_subcommand members" -l version -d 'Print the version, without contacting a server'
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_using_subcommand version" -l version -d 'Print the version, without contacting a server'
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -l endpoints -d 'The endpoints, as comma-separated URLs' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -l timeout -d 'The timeout of the whole call; 5 by default, 0 for none' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -l cacert -d 'Trust only the CAs in this PEM file' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -l cert -d 'The client certificate, in PEM' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -l key -d 'Its private key; by default, the one in the file of --cert' -r -F
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -l key-password -d 'The password of a key that is encrypted in PKCS#8' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -l user -d 'The user; by default, the one in ETCD_USER' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -l protocol -d 'The API of etcd that serves the command' -r -f -a "auto\t''
v2\t''
v3\t''"
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -l v3-root -d 'Over v3, work below this path' -r -f
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -l json -d 'Print one JSON object on each line'
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -s v -l verbose -d 'Print indexes, and why each endpoint has failed'
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -s h -l help -d 'Print the usage'
complete -c etcdc -n "__fish_etcdc_using_subcommand help" -l version -d 'Print the version, without contacting a server'
