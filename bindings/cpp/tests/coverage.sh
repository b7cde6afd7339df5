#!/usr/bin/env bash
# coverage.sh INCLUDE_FOLDER: every function and constant of the C header is used in the C++ header, unless `c_only` has it.
set -euo pipefail
cd "$1"

# What C++ does not need. The packed accessors save calls across a foreign function interface; here they would only add a copy.
c_only='etcd_response_packed|etcd_kv_response_packed|etcd_kv_events_packed'
c_only+='|etcd_mirror_value|ETCD_MIRROR_MISSING|ETCD_MIRROR_FAILED'
# It serves packages that need a future for each wait.
c_only+='|etcd_watcher_try_next'
# Their advice names C functions.
c_only+='|etcd_error_message|etcd_error_detail'
# It serves packages that give each call a context of their own.
c_only+='|etcd_client_request_timeout_ms'
# They serve packages that cannot run a hook inside a callback of C.
c_only+='|etcd_config_set_lazy_futures|etcd_future_call'
# They serve the layers with the APIs of other clients.
c_only+='|etcd_config_overrides|etcd_lock_acquire_for_lease|etcd_watcher_options_set_(skip|linger_ms)'
# The generated methods pass these settings by name, which gives a reason.
c_only+='|etcd_config_add_ca_(file|pem)|etcd_config_set_(\w+_ms|max_\w+|keys_prefix|v3_root|namespace|receipts|wait_for_ready)'
c_only+='|etcd_config_set_(operation_label|system_roots|client_cert_pem|server_name|insecure_skip_verify|quorum_reads)'
c_only+='|etcd_config_set_(refuse_isolated|resend_sets|new_keys_as_set)'
# The forms with flags do the same.
c_only+='|etcd_client_(try_)?lock(_async)?'
# update and transact run their loop in C++, on an STM, so that an exception of the function passes no C frame.
c_only+='|etcd_kv_update|etcd_kv_transact|etcd_kv_change_put|etcd_kv_change_delete'

# A name in a comment or a string is no use.
used=$(sed -E 's|"[^"]*"||g; s|//.*||' etcd_client.hpp | grep -oiE '\betcd_\w+' | sort -u)
functions=$(grep -oE '\betcd_[a-z0-9_]+\(' etcd_client.h | tr -d '(' | sort -u)
# All but the header's own: its guard, its version, ETCD_API, and ETCD_STRLEN, since C++ always knows how long a text is.
constants=$(grep -oE '^#define ETCD_[A-Z0-9_]+' etcd_client.h | cut -d ' ' -f 2 |
    grep -vxE 'ETCD_CLIENT_H|ETCD_CLIENT_VERSION.*|ETCD_API|ETCD_STRLEN' | sort -u)

if unused=$(grep -vxE "$c_only" <<<"$functions"$'\n'"$constants" | grep -vxF "$used"); then
    echo "These are not used in etcd_client.hpp:"$'\n'"$unused" >&2
    exit 1
fi
