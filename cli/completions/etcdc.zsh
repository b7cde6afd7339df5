#compdef etcdc

autoload -U is-at-least

_etcdc() {
    typeset -A opt_args
    typeset -a _arguments_options
    local ret=1

    if is-at-least 5.2; then
        _arguments_options=(-s -S -C)
    else
        _arguments_options=(-s -C)
    fi

    local context curcontext="$curcontext" state line
    _arguments "${_arguments_options[@]}" : \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
":: :_etcdc_commands" \
"*::: :->etcdc" \
&& ret=0
    case $state in
    (etcdc)
        words=($line[1] "${words[@]}")
        (( CURRENT += 1 ))
        curcontext="${curcontext%:*:*}:etcdc-command-$line[1]:"
        case $line[1] in
            (get)
_arguments "${_arguments_options[@]}" : \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'--quorum[Make a quorum read, which sees all earlier writes]' \
'(--quorum)--stale[Read one member'\''s own copy, which can lack the latest writes]' \
'--print-value-only[Print the bytes of the value and no newline]' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
':KEY -- The key:' \
&& ret=0
;;
(set)
_arguments "${_arguments_options[@]}" : \
'--ttl=[Expire after this many whole seconds]:SECONDS:' \
'--prev-value=[Write only if the key has this value, which cannot be empty]:TEXT:' \
'--prev-index=[Write only if the last change was at this index]:N:' \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'(--update --prev-value --prev-index)--create[Set only a key that does not exist]' \
'--update[Set only a key that exists]' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
':KEY -- The key:' \
':value -- The value; - reads stdin, unless it stands after --:' \
&& ret=0
;;
(mk)
_arguments "${_arguments_options[@]}" : \
'--ttl=[Expire after this many whole seconds]:SECONDS:' \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
':directory -- The directory, which must not exist yet:' \
&& ret=0
;;
(rm)
_arguments "${_arguments_options[@]}" : \
'--prev-value=[Write only if the key has this value, which cannot be empty]:TEXT:' \
'--prev-index=[Write only if the last change was at this index]:N:' \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'--dir[Delete an empty directory]' \
'(--dir)--recursive[Delete a directory with everything below it]' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
':KEY -- The key or the directory:' \
&& ret=0
;;
(ls)
_arguments "${_arguments_options[@]}" : \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'--recursive[Include everything below the directory]' \
'--tree[List as a tree, with everything below]' \
'--long[List with the index of the last change, the TTL in seconds (0 = none) and the value]' \
'--quorum[Make a quorum read, which sees all earlier writes]' \
'(--quorum)--stale[Read one member'\''s own copy, which can lack the latest writes]' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
'::directory -- The directory:' \
&& ret=0
;;
(watch)
_arguments "${_arguments_options[@]}" : \
'--after=[Begin with the first change after this index]:N:' \
'--count=[End after this many changes]:N:' \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'--recursive[Include everything below the key]' \
'--print-value-only[Print only the values, one per line]' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
':KEY -- The key or the directory:' \
&& ret=0
;;
(migrate)
_arguments "${_arguments_options[@]}" : \
'--to=[Copy to the cluster at these endpoints]:URLS:' \
'--to-cacert=[The CAs for the cluster of --to]:FILE:_files' \
'--to-cert=[The client certificate for the cluster of --to]:FILE:_files' \
'--to-key=[The private key of --to-cert]:FILE:_files' \
'--to-key-password=[The password of that key]:TEXT:' \
'--to-user=[The user of the destination]:NAME:' \
'--to-v3-root=[Put the copies below this path; by default, below that of --v3-root]:PATH:' \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'--dry-run[Write nothing, and tell what would be done; with -v, for each key]' \
'--follow[After the copy, apply changes and refreshes until SIGINT or SIGTERM]' \
'--verify[Write nothing, and compare both sides; exit with 3 if they differ]' \
'--renumber[Give in-order keys new names, in the same order]' \
'--directory-ttls[Carry the TTLs of directories over]' \
'--no-markers[Write no keys for directories, such as /a/ for /a]' \
'--force[Let the source win over what others have written or deleted over v3]' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
'*::paths -- The keys and directories to copy; by default, the root:' \
&& ret=0
;;
(ctl)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
":: :_etcdc__subcmd__ctl_commands" \
"*::: :->ctl" \
&& ret=0

    case $state in
    (ctl)
        words=($line[1] "${words[@]}")
        (( CURRENT += 1 ))
        curcontext="${curcontext%:*:*}:etcdc-ctl-command-$line[1]:"
        case $line[1] in
            (get)
_arguments "${_arguments_options[@]}" : \
'--rev=[Read at this revision]:N:' \
'--limit=[At most this many keys]:N:' \
'--sort-by=[KEY, VERSION, CREATE, MODIFY or VALUE]:FIELD:' \
'--order=[ASCEND or DESCEND]:ORDER:' \
'--consistency=[Linearizable, or from one member alone]:l|s:' \
'--min-create-rev=[Omit keys created earlier]:N:' \
'--max-create-rev=[Omit keys created later]:N:' \
'--min-mod-rev=[Omit keys last changed earlier]:N:' \
'--max-mod-rev=[Omit keys last changed later]:N:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--prefix[All keys that begin with KEY]' \
'--from-key[All keys from KEY on]' \
'--keys-only[Omit the values]' \
'--count-only[Only count; needs -w fields or -w json]' \
'--print-value-only[Omit the keys; needs -w simple]' \
'--stream[Read any number of keys, page by page; only in ascending order of keys]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':KEY:' \
'::range_end -- The key before which the range ends:' \
&& ret=0
;;
(put)
_arguments "${_arguments_options[@]}" : \
'--lease=[Attach the key to this lease]:ID:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--prev-kv[Also print the previous key and value]' \
'--ignore-value[Keep the key'\''s value]' \
'--ignore-lease[Keep the key'\''s lease]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':KEY:' \
'::value:' \
&& ret=0
;;
(del)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--prefix[All keys that begin with KEY]' \
'--from-key[All keys from KEY on]' \
'--range[Delete up to RANGE_END without the warning and its pause]' \
'--prev-kv[Also print the deleted keys and values]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':KEY:' \
'::range_end -- The key before which the range ends:' \
&& ret=0
;;
(txn)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'-i[Prompt for each list]' \
'--interactive[Prompt for each list]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
(watch)
_arguments "${_arguments_options[@]}" : \
'--rev=[Begin with the changes of this revision]:N:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--prefix[All keys that begin with KEY]' \
'--prev-kv[Also print the previous keys and values]' \
'--progress-notify[After 5 s without changes, print the revision that has been reached]' \
'-i[Read lines of '\''watch ...'\'' and '\''progress'\'' from stdin]' \
'--interactive[Read lines of '\''watch ...'\'' and '\''progress'\'' from stdin]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
'::KEY -- By default, ETCDCTL_WATCH_KEY:' \
'::range_end -- The key before which the range ends:' \
'*::program -- Run this for each change:' \
&& ret=0
;;
(history)
_arguments "${_arguments_options[@]}" : \
'--limit=[At most this many versions]:N:' \
'--rev=[Begin at this revision, where a deleted key can still be found]:N:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':KEY:' \
&& ret=0
;;
(export)
_arguments "${_arguments_options[@]}" : \
'--rev=[Read at this revision]:N:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':prefix:' \
&& ret=0
;;
(import)
_arguments "${_arguments_options[@]}" : \
'--prefix=[Only the keys that begin with this]:PREFIX:' \
'--dest-prefix=[Replace the prefix with this]:PREFIX:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--no-dest-prefix[Remove the prefix]' \
'--skip-leased[Leave out the keys that had a lease]' \
'--keep-leased[Write the keys that had a lease, which then never expire]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
'::file:_files' \
&& ret=0
;;
(compaction)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--physical[Wait until the history has left the database]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':revision:' \
&& ret=0
;;
(lease)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
":: :_etcdc__subcmd__ctl__subcmd__lease_commands" \
"*::: :->lease" \
&& ret=0

    case $state in
    (lease)
        words=($line[1] "${words[@]}")
        (( CURRENT += 1 ))
        curcontext="${curcontext%:*:*}:etcdc-ctl-lease-command-$line[1]:"
        case $line[1] in
            (grant)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':seconds:' \
&& ret=0
;;
(revoke)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':id:' \
&& ret=0
;;
(timetolive)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--keys[List the attached keys]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':id:' \
&& ret=0
;;
(list)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
(keep-alive)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--once[Renew once and exit]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':id:' \
&& ret=0
;;
        esac
    ;;
esac
;;
(lock)
_arguments "${_arguments_options[@]}" : \
'--ttl=[How long the lock outlives a crash]:SECONDS:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--shared[Hold the lock as a reader, together with other readers]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':name:' \
'*::program:' \
&& ret=0
;;
(elect)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'-l[Print each leader]' \
'--listen[Print each leader]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':name:' \
'::value:' \
&& ret=0
;;
(member)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
":: :_etcdc__subcmd__ctl__subcmd__member_commands" \
"*::: :->member" \
&& ret=0

    case $state in
    (member)
        words=($line[1] "${words[@]}")
        (( CURRENT += 1 ))
        curcontext="${curcontext%:*:*}:etcdc-ctl-member-command-$line[1]:"
        case $line[1] in
            (list)
_arguments "${_arguments_options[@]}" : \
'--consistency=[Linearizable, or from one member alone]:l|s:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
(add)
_arguments "${_arguments_options[@]}" : \
'--peer-urls=[The member'\''s peer URLs, with commas between]:LIST:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--learner[Without a vote, until it is promoted]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':name:' \
&& ret=0
;;
(remove)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':id:' \
&& ret=0
;;
(update)
_arguments "${_arguments_options[@]}" : \
'--peer-urls=[The member'\''s peer URLs, with commas between]:LIST:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':id:' \
&& ret=0
;;
(promote)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':id:' \
&& ret=0
;;
        esac
    ;;
esac
;;
(move-leader)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':id:' \
&& ret=0
;;
(endpoint)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
":: :_etcdc__subcmd__ctl__subcmd__endpoint_commands" \
"*::: :->endpoint" \
&& ret=0

    case $state in
    (endpoint)
        words=($line[1] "${words[@]}")
        (( CURRENT += 1 ))
        curcontext="${curcontext%:*:*}:etcdc-ctl-endpoint-command-$line[1]:"
        case $line[1] in
            (health)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--cluster[Use the client URLs of all members]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
(status)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--cluster[Use the client URLs of all members]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
(hashkv)
_arguments "${_arguments_options[@]}" : \
'--rev=[Hash up to this revision]:N:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--cluster[Use the client URLs of all members]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
        esac
    ;;
esac
;;
(alarm)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
":: :_etcdc__subcmd__ctl__subcmd__alarm_commands" \
"*::: :->alarm" \
&& ret=0

    case $state in
    (alarm)
        words=($line[1] "${words[@]}")
        (( CURRENT += 1 ))
        curcontext="${curcontext%:*:*}:etcdc-ctl-alarm-command-$line[1]:"
        case $line[1] in
            (list)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
(disarm)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
        esac
    ;;
esac
;;
(defrag)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--cluster[Use the client URLs of all members]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
(snapshot)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
":: :_etcdc__subcmd__ctl__subcmd__snapshot_commands" \
"*::: :->snapshot" \
&& ret=0

    case $state in
    (snapshot)
        words=($line[1] "${words[@]}")
        (( CURRENT += 1 ))
        curcontext="${curcontext%:*:*}:etcdc-ctl-snapshot-command-$line[1]:"
        case $line[1] in
            (save)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':file:_files' \
&& ret=0
;;
        esac
    ;;
esac
;;
(downgrade)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
":: :_etcdc__subcmd__ctl__subcmd__downgrade_commands" \
"*::: :->downgrade" \
&& ret=0

    case $state in
    (downgrade)
        words=($line[1] "${words[@]}")
        (( CURRENT += 1 ))
        curcontext="${curcontext%:*:*}:etcdc-ctl-downgrade-command-$line[1]:"
        case $line[1] in
            (validate)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':version:' \
&& ret=0
;;
(enable)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':version:' \
&& ret=0
;;
(cancel)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
        esac
    ;;
esac
;;
(make-mirror)
_arguments "${_arguments_options[@]}" : \
'--prefix=[Only the keys that begin with this]:PREFIX:' \
'--dest-prefix=[Replace the prefix with this]:PREFIX:' \
'--rev=[Make no first copy, and begin with the changes of this revision]:N:' \
'--max-txn-ops=[The destination'\''s limit for a transaction]:N:' \
'--dest-cacert=[--cacert for the destination]:FILE:_files' \
'--dest-cert=[--cert for the destination]:FILE:_files' \
'--dest-key=[--key for the destination]:FILE:_files' \
'--dest-user=[--user for the destination]:NAME[:PASSWORD]:' \
'--dest-password=[--password for the destination]:PASSWORD:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--no-dest-prefix[Remove the prefix]' \
'--dest-insecure-transport[=false uses TLS for the destination]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':destination -- An endpoint of the other cluster:' \
&& ret=0
;;
(auth)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
":: :_etcdc__subcmd__ctl__subcmd__auth_commands" \
"*::: :->auth" \
&& ret=0

    case $state in
    (auth)
        words=($line[1] "${words[@]}")
        (( CURRENT += 1 ))
        curcontext="${curcontext%:*:*}:etcdc-ctl-auth-command-$line[1]:"
        case $line[1] in
            (enable)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
(disable)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
(status)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
        esac
    ;;
esac
;;
(user)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
":: :_etcdc__subcmd__ctl__subcmd__user_commands" \
"*::: :->user" \
&& ret=0

    case $state in
    (user)
        words=($line[1] "${words[@]}")
        (( CURRENT += 1 ))
        curcontext="${curcontext%:*:*}:etcdc-ctl-user-command-$line[1]:"
        case $line[1] in
            (add)
_arguments "${_arguments_options[@]}" : \
'--new-user-password=[The password]:PASSWORD:' \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'-i[=false reads the password once, from stdin]' \
'--interactive[=false reads the password once, from stdin]' \
'--no-password[The user logs in with a certificate]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':name:' \
&& ret=0
;;
(delete)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':name:' \
&& ret=0
;;
(get)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--detail[Also print the permissions]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':name:' \
&& ret=0
;;
(list)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
(passwd)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'-i[=false reads the password once, from stdin]' \
'--interactive[=false reads the password once, from stdin]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':name:' \
&& ret=0
;;
(grant-role)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':name:' \
':role:' \
&& ret=0
;;
(revoke-role)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':name:' \
':role:' \
&& ret=0
;;
        esac
    ;;
esac
;;
(role)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
":: :_etcdc__subcmd__ctl__subcmd__role_commands" \
"*::: :->role" \
&& ret=0

    case $state in
    (role)
        words=($line[1] "${words[@]}")
        (( CURRENT += 1 ))
        curcontext="${curcontext%:*:*}:etcdc-ctl-role-command-$line[1]:"
        case $line[1] in
            (add)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':role:' \
&& ret=0
;;
(delete)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':role:' \
&& ret=0
;;
(get)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':role:' \
&& ret=0
;;
(list)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
(grant-permission)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--prefix[All keys that begin with KEY]' \
'--from-key[All keys from KEY on]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':role:' \
':permission -- read, write or readwrite:' \
':KEY:' \
'::range_end -- The key before which the range ends:' \
&& ret=0
;;
(revoke-permission)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--prefix[All keys that begin with KEY]' \
'--from-key[All keys from KEY on]' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':role:' \
':KEY:' \
'::range_end -- The key before which the range ends:' \
&& ret=0
;;
        esac
    ;;
esac
;;
(completion)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
':shell -- bash, zsh or fish:' \
&& ret=0
;;
(version)
_arguments "${_arguments_options[@]}" : \
'*--endpoints=[URLs or HOST\:PORT, with commas between; default 127.0.0.1\:2379]:LIST:' \
'-d+[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv=[Take the endpoints from this domain'\''s SRV records]:DOMAIN:' \
'--discovery-srv-name=[The suffix of the service in those records]:NAME:' \
'--cacert=[Trust only these certificate authorities]:FILE:_files' \
'--cert=[The client'\''s certificate]:FILE:_files' \
'--key=[The private key of that certificate]:FILE:_files' \
'--key-password=[The password of an encrypted key, also of that in --dest-key]:PASSWORD:' \
'--user=[Log in; a missing password is asked for, or without a terminal read from stdin]:NAME[:PASSWORD]:' \
'--password=[The user'\''s password]:PASSWORD:' \
'--auth-jwt-token=[Send this token, and do not log in]:TOKEN:' \
'--dial-timeout=[The limit for connecting; default 2s]:DURATION:' \
'--command-timeout=[The limit for a request; default 5s, and none for defrag and snapshot]:DURATION:' \
'--keepalive-time=[No effect\: connections are always checked]:DURATION:' \
'--keepalive-timeout=[No effect]:DURATION:' \
'--max-request-bytes=[No effect\: the server'\''s limit applies]:N:' \
'--max-recv-bytes=[The limit for a response, in bytes or as in 64MiB; default 2 GiB]:N:' \
'-w+[simple, json, fields, table or protobuf]:FORMAT:' \
'--write-out=[simple, json, fields, table or protobuf]:FORMAT:' \
'--compat=[3.4 to 3.7, or none\: wait for etcd, withhold stdin and print the status as that etcdctl does]:VERSION:' \
'--insecure-discovery[=false ignores discovered endpoints without TLS]' \
'--insecure-transport[=false uses TLS for HOST\:PORT]' \
'--insecure-skip-tls-verify[Accept any server certificate]' \
'--hex[Print bytes and IDs in hexadecimal]' \
'--debug[Log every attempt]' \
'-h[Describe the command]' \
'--help[Describe the command]' \
&& ret=0
;;
        esac
    ;;
esac
;;
(health)
_arguments "${_arguments_options[@]}" : \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
&& ret=0
;;
(members)
_arguments "${_arguments_options[@]}" : \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
&& ret=0
;;
(version)
_arguments "${_arguments_options[@]}" : \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
&& ret=0
;;
(help)
_arguments "${_arguments_options[@]}" : \
'--endpoints=[The endpoints, as comma-separated URLs]:URLS:' \
'--timeout=[The timeout of the whole call; 5 by default, 0 for none]:SECONDS:' \
'--cacert=[Trust only the CAs in this PEM file]:FILE:_files' \
'--cert=[The client certificate, in PEM]:FILE:_files' \
'--key=[Its private key; by default, the one in the file of --cert]:FILE:_files' \
'--key-password=[The password of a key that is encrypted in PKCS#8]:TEXT:' \
'--user=[The user; by default, the one in ETCD_USER]:NAME:' \
'--protocol=[The API of etcd that serves the command]:NAME:(auto v2 v3)' \
'--v3-root=[Over v3, work below this path]:PATH:' \
'--json[Print one JSON object on each line]' \
'*-v[Print indexes, and why each endpoint has failed]' \
'*--verbose[Print indexes, and why each endpoint has failed]' \
'-h[Print the usage]' \
'--help[Print the usage]' \
'--version[Print the version, without contacting a server]' \
'*::words -- The command, such as '\''set'\'' or '\''ctl put'\'':' \
&& ret=0
;;
        esac
    ;;
esac
}

(( $+functions[_etcdc_commands] )) ||
_etcdc_commands() {
    local commands; commands=(
'get:Print a key'\''s value and a newline' \
'set:Set a key' \
'mk:Make a directory' \
'rm:Delete a key or a directory' \
'ls:List keys, one on a line' \
'watch:Print changes until SIGINT or SIGTERM' \
'migrate:Copy keys from the v2 store to the keys API over v3' \
'ctl:Run a command of etcdctl, or export, import or history' \
'health:Show the state of the cluster and of each member' \
'members:List the members of the cluster' \
'version:Print the versions of library, server and cluster' \
'help:Print the help of a command' \
    )
    _describe -t commands 'etcdc commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl_commands] )) ||
_etcdc__subcmd__ctl_commands() {
    local commands; commands=(
'get:Print keys and values' \
'put:Set a key; without VALUE, to stdin' \
'del:Delete keys' \
'txn:Run a transaction from stdin' \
'watch:Print changes' \
'history:Print a key'\''s versions, newest first' \
'export:Print keys at one revision, as lines of JSON' \
'import:Write the keys of an export; without FILE, from stdin' \
'compaction:Discard the history before a revision' \
'lease:Grant, renew, list and revoke leases' \
'lock:Hold a lock while PROGRAM runs, or until a signal' \
'elect:Become the leader until a signal' \
'member:List and change the members' \
'move-leader:Make a member the leader' \
'endpoint:Ask each endpoint for its health, status or hash' \
'alarm:List and clear the alarms' \
'defrag:Shrink each endpoint'\''s database' \
'snapshot:Save a member'\''s database' \
'downgrade:Prepare the cluster for the previous version of etcd' \
'make-mirror:Copy keys to another cluster, and keep them current' \
'auth:Switch authentication on and off' \
'user:Manage users' \
'role:Manage roles and their permissions' \
'completion:Print a script that completes the command etcdctl' \
'version:Print the version of this program' \
    )
    _describe -t commands 'etcdc ctl commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__alarm_commands] )) ||
_etcdc__subcmd__ctl__subcmd__alarm_commands() {
    local commands; commands=(
'list:List the alarms' \
'disarm:Clear all alarms' \
    )
    _describe -t commands 'etcdc ctl alarm commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__alarm__subcmd__disarm_commands] )) ||
_etcdc__subcmd__ctl__subcmd__alarm__subcmd__disarm_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl alarm disarm commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__alarm__subcmd__list_commands] )) ||
_etcdc__subcmd__ctl__subcmd__alarm__subcmd__list_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl alarm list commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__auth_commands] )) ||
_etcdc__subcmd__ctl__subcmd__auth_commands() {
    local commands; commands=(
'enable:Require a login' \
'disable:Stop requiring a login' \
'status:Print whether a login is required' \
    )
    _describe -t commands 'etcdc ctl auth commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__auth__subcmd__disable_commands] )) ||
_etcdc__subcmd__ctl__subcmd__auth__subcmd__disable_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl auth disable commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__auth__subcmd__enable_commands] )) ||
_etcdc__subcmd__ctl__subcmd__auth__subcmd__enable_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl auth enable commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__auth__subcmd__status_commands] )) ||
_etcdc__subcmd__ctl__subcmd__auth__subcmd__status_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl auth status commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__compaction_commands] )) ||
_etcdc__subcmd__ctl__subcmd__compaction_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl compaction commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__completion_commands] )) ||
_etcdc__subcmd__ctl__subcmd__completion_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl completion commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__defrag_commands] )) ||
_etcdc__subcmd__ctl__subcmd__defrag_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl defrag commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__del_commands] )) ||
_etcdc__subcmd__ctl__subcmd__del_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl del commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__downgrade_commands] )) ||
_etcdc__subcmd__ctl__subcmd__downgrade_commands() {
    local commands; commands=(
'validate:Check that the cluster can go back to a version' \
'enable:Prepare the cluster for that version' \
'cancel:Cancel a downgrade' \
    )
    _describe -t commands 'etcdc ctl downgrade commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__downgrade__subcmd__cancel_commands] )) ||
_etcdc__subcmd__ctl__subcmd__downgrade__subcmd__cancel_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl downgrade cancel commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__downgrade__subcmd__enable_commands] )) ||
_etcdc__subcmd__ctl__subcmd__downgrade__subcmd__enable_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl downgrade enable commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__downgrade__subcmd__validate_commands] )) ||
_etcdc__subcmd__ctl__subcmd__downgrade__subcmd__validate_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl downgrade validate commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__elect_commands] )) ||
_etcdc__subcmd__ctl__subcmd__elect_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl elect commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__endpoint_commands] )) ||
_etcdc__subcmd__ctl__subcmd__endpoint_commands() {
    local commands; commands=(
'health:Check each endpoint for a quorum and alarms' \
'status:Print each endpoint'\''s version, size and Raft state' \
'hashkv:Print the hash of each endpoint'\''s history' \
    )
    _describe -t commands 'etcdc ctl endpoint commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__endpoint__subcmd__hashkv_commands] )) ||
_etcdc__subcmd__ctl__subcmd__endpoint__subcmd__hashkv_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl endpoint hashkv commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__endpoint__subcmd__health_commands] )) ||
_etcdc__subcmd__ctl__subcmd__endpoint__subcmd__health_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl endpoint health commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__endpoint__subcmd__status_commands] )) ||
_etcdc__subcmd__ctl__subcmd__endpoint__subcmd__status_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl endpoint status commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__export_commands] )) ||
_etcdc__subcmd__ctl__subcmd__export_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl export commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__get_commands] )) ||
_etcdc__subcmd__ctl__subcmd__get_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl get commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__history_commands] )) ||
_etcdc__subcmd__ctl__subcmd__history_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl history commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__import_commands] )) ||
_etcdc__subcmd__ctl__subcmd__import_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl import commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__lease_commands] )) ||
_etcdc__subcmd__ctl__subcmd__lease_commands() {
    local commands; commands=(
'grant:Create a lease' \
'revoke:End a lease and delete its keys' \
'timetolive:Print what is left of a lease' \
'list:List the leases' \
'keep-alive:Renew a lease until a signal' \
    )
    _describe -t commands 'etcdc ctl lease commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__lease__subcmd__grant_commands] )) ||
_etcdc__subcmd__ctl__subcmd__lease__subcmd__grant_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl lease grant commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__lease__subcmd__keep-alive_commands] )) ||
_etcdc__subcmd__ctl__subcmd__lease__subcmd__keep-alive_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl lease keep-alive commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__lease__subcmd__list_commands] )) ||
_etcdc__subcmd__ctl__subcmd__lease__subcmd__list_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl lease list commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__lease__subcmd__revoke_commands] )) ||
_etcdc__subcmd__ctl__subcmd__lease__subcmd__revoke_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl lease revoke commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__lease__subcmd__timetolive_commands] )) ||
_etcdc__subcmd__ctl__subcmd__lease__subcmd__timetolive_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl lease timetolive commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__lock_commands] )) ||
_etcdc__subcmd__ctl__subcmd__lock_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl lock commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__make-mirror_commands] )) ||
_etcdc__subcmd__ctl__subcmd__make-mirror_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl make-mirror commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__member_commands] )) ||
_etcdc__subcmd__ctl__subcmd__member_commands() {
    local commands; commands=(
'list:List the members' \
'add:Add a member' \
'remove:Remove a member' \
'update:Change a member'\''s peer URLs' \
'promote:Give a learner a vote' \
    )
    _describe -t commands 'etcdc ctl member commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__member__subcmd__add_commands] )) ||
_etcdc__subcmd__ctl__subcmd__member__subcmd__add_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl member add commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__member__subcmd__list_commands] )) ||
_etcdc__subcmd__ctl__subcmd__member__subcmd__list_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl member list commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__member__subcmd__promote_commands] )) ||
_etcdc__subcmd__ctl__subcmd__member__subcmd__promote_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl member promote commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__member__subcmd__remove_commands] )) ||
_etcdc__subcmd__ctl__subcmd__member__subcmd__remove_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl member remove commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__member__subcmd__update_commands] )) ||
_etcdc__subcmd__ctl__subcmd__member__subcmd__update_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl member update commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__move-leader_commands] )) ||
_etcdc__subcmd__ctl__subcmd__move-leader_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl move-leader commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__put_commands] )) ||
_etcdc__subcmd__ctl__subcmd__put_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl put commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__role_commands] )) ||
_etcdc__subcmd__ctl__subcmd__role_commands() {
    local commands; commands=(
'add:Add a role' \
'delete:Delete a role' \
'get:Print a role'\''s permissions' \
'list:List the roles' \
'grant-permission:Permit keys' \
'revoke-permission:Take a permission back' \
    )
    _describe -t commands 'etcdc ctl role commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__role__subcmd__add_commands] )) ||
_etcdc__subcmd__ctl__subcmd__role__subcmd__add_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl role add commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__role__subcmd__delete_commands] )) ||
_etcdc__subcmd__ctl__subcmd__role__subcmd__delete_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl role delete commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__role__subcmd__get_commands] )) ||
_etcdc__subcmd__ctl__subcmd__role__subcmd__get_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl role get commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__role__subcmd__grant-permission_commands] )) ||
_etcdc__subcmd__ctl__subcmd__role__subcmd__grant-permission_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl role grant-permission commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__role__subcmd__list_commands] )) ||
_etcdc__subcmd__ctl__subcmd__role__subcmd__list_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl role list commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__role__subcmd__revoke-permission_commands] )) ||
_etcdc__subcmd__ctl__subcmd__role__subcmd__revoke-permission_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl role revoke-permission commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__snapshot_commands] )) ||
_etcdc__subcmd__ctl__subcmd__snapshot_commands() {
    local commands; commands=(
'save:Save one endpoint'\''s database' \
    )
    _describe -t commands 'etcdc ctl snapshot commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__snapshot__subcmd__save_commands] )) ||
_etcdc__subcmd__ctl__subcmd__snapshot__subcmd__save_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl snapshot save commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__txn_commands] )) ||
_etcdc__subcmd__ctl__subcmd__txn_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl txn commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__user_commands] )) ||
_etcdc__subcmd__ctl__subcmd__user_commands() {
    local commands; commands=(
'add:Add a user' \
'delete:Delete a user' \
'get:Print a user'\''s roles' \
'list:List the users' \
'passwd:Change a password' \
'grant-role:Give a user a role' \
'revoke-role:Take a role from a user' \
    )
    _describe -t commands 'etcdc ctl user commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__user__subcmd__add_commands] )) ||
_etcdc__subcmd__ctl__subcmd__user__subcmd__add_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl user add commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__user__subcmd__delete_commands] )) ||
_etcdc__subcmd__ctl__subcmd__user__subcmd__delete_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl user delete commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__user__subcmd__get_commands] )) ||
_etcdc__subcmd__ctl__subcmd__user__subcmd__get_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl user get commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__user__subcmd__grant-role_commands] )) ||
_etcdc__subcmd__ctl__subcmd__user__subcmd__grant-role_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl user grant-role commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__user__subcmd__list_commands] )) ||
_etcdc__subcmd__ctl__subcmd__user__subcmd__list_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl user list commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__user__subcmd__passwd_commands] )) ||
_etcdc__subcmd__ctl__subcmd__user__subcmd__passwd_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl user passwd commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__user__subcmd__revoke-role_commands] )) ||
_etcdc__subcmd__ctl__subcmd__user__subcmd__revoke-role_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl user revoke-role commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__version_commands] )) ||
_etcdc__subcmd__ctl__subcmd__version_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl version commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ctl__subcmd__watch_commands] )) ||
_etcdc__subcmd__ctl__subcmd__watch_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ctl watch commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__get_commands] )) ||
_etcdc__subcmd__get_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc get commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__health_commands] )) ||
_etcdc__subcmd__health_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc health commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__help_commands] )) ||
_etcdc__subcmd__help_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc help commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__ls_commands] )) ||
_etcdc__subcmd__ls_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc ls commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__members_commands] )) ||
_etcdc__subcmd__members_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc members commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__migrate_commands] )) ||
_etcdc__subcmd__migrate_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc migrate commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__mk_commands] )) ||
_etcdc__subcmd__mk_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc mk commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__rm_commands] )) ||
_etcdc__subcmd__rm_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc rm commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__set_commands] )) ||
_etcdc__subcmd__set_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc set commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__version_commands] )) ||
_etcdc__subcmd__version_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc version commands' commands "$@"
}
(( $+functions[_etcdc__subcmd__watch_commands] )) ||
_etcdc__subcmd__watch_commands() {
    local commands; commands=()
    _describe -t commands 'etcdc watch commands' commands "$@"
}

if [ "$funcstack[1]" = "_etcdc" ]; then
    _etcdc "$@"
else
    compdef _etcdc etcdc
fi
