    // Generated from src/client/settings/table.rs by `make generate`. Do not edit.

    /// A call that no endpoint has accepted tries again until its deadline. Otherwise it fails when each endpoint has failed
    /// once. Default: false.
    config& wait_for_ready(bool on = true) &
    {
        return set_as("etcd_config_set_wait_for_ready", "wait_for_ready", on ? "true" : "false");
    }
    config&& wait_for_ready(bool on = true) && { return std::move(wait_for_ready(on)); }

    /// The HTTP proxy for all endpoints. Default: from HTTP_PROXY, HTTPS_PROXY, ALL_PROXY and NO_PROXY.
    config& proxy(std::string_view text) &
    {
        return set_as("etcd_config_set_proxy", "proxy", text);
    }
    config&& proxy(std::string_view text) && { return std::move(proxy(text)); }

    /// Headers for every request to an endpoint, as a proxy may need, also authorization and host. Each value adds to the
    /// earlier ones, and an empty one removes all. Default: none.
    config& headers(std::string_view text) &
    {
        return set_as("etcd_config_set", "headers", text);
    }
    config&& headers(std::string_view text) && { return std::move(headers(text)); }

    /// How many redirects to follow at each endpoint. Default: 10.
    config& max_redirects(std::int64_t number) &
    {
        return set_as("etcd_config_set_max_redirects", "max_redirects", std::to_string(number));
    }
    config&& max_redirects(std::int64_t number) && { return std::move(max_redirects(number)); }

    /// The limit of a call that has no context or timeout of its own. Default: 5s.
    config& request_timeout(duration time) &
    {
        return set_as("etcd_config_set_request_timeout_ms", "request_timeout", std::to_string(time.milliseconds()) + "ms");
    }
    config&& request_timeout(duration time) && { return std::move(request_timeout(time)); }

    /// The limit for one connection, including DNS, the proxy and TLS. Default: 30s.
    config& connect_timeout(duration time) &
    {
        return set_as("etcd_config_set_connect_timeout_ms", "connect_timeout", std::to_string(time.milliseconds()) + "ms");
    }
    config&& connect_timeout(duration time) && { return std::move(connect_timeout(time)); }

    /// The limit for one attempt at one endpoint, until the response begins. Default: 0.
    config& header_timeout(duration time) &
    {
        return set_as("etcd_config_set_header_timeout_ms", "header_timeout", std::to_string(time.milliseconds()) + "ms");
    }
    config&& header_timeout(duration time) && { return std::move(header_timeout(time)); }

    /// The limit of one response or watch event. Default: 256MiB.
    config& max_response_bytes(std::int64_t number) &
    {
        return set_as("etcd_config_set_max_response_bytes", "max_response_bytes", std::to_string(number));
    }
    config&& max_response_bytes(std::int64_t number) && { return std::move(max_response_bytes(number)); }

    /// A PEM file with the CAs to trust, which is reloaded when it changes. Each value adds to the earlier ones. Default: none.
    config& add_ca_file(std::string_view path) &
    {
        return set_nonempty("etcd_config_add_ca_file", "ca_file", path);
    }
    config&& add_ca_file(std::string_view path) && { return std::move(add_ca_file(path)); }

    /// The CAs to trust. Each value adds to the earlier ones. Default: none.
    config& add_ca_pem(std::string_view pem) &
    {
        return set_nonempty("etcd_config_add_ca_pem", "ca_pem", pem);
    }
    config&& add_ca_pem(std::string_view pem) && { return std::move(add_ca_pem(pem)); }

    /// Whether the system's CAs are trusted. Default: true, unless a CA is given.
    config& system_roots(bool on = true) &
    {
        return set_as("etcd_config_set_system_roots", "system_roots", on ? "true" : "false");
    }
    config&& system_roots(bool on = true) && { return std::move(system_roots(on)); }

    /// The password of a key that is encrypted in PKCS#8. Default: none.
    config& key_password(std::string_view text) &
    {
        return set_as("etcd_config_set", "key_password", text);
    }
    config&& key_password(std::string_view text) && { return std::move(key_password(text)); }

    /// The name that a server's certificate must have. Default: the endpoint's host.
    config& server_name(std::string_view text) &
    {
        return set_as("etcd_config_set_server_name", "server_name", text);
    }
    config&& server_name(std::string_view text) && { return std::move(server_name(text)); }

    /// Accepts any server certificate. Use it only for tests. Default: false.
    config& insecure_skip_verify(bool on = true) &
    {
        return set_as("etcd_config_set_insecure_skip_verify", "insecure_skip_verify", on ? "true" : "false");
    }
    config&& insecure_skip_verify(bool on = true) && { return std::move(insecure_skip_verify(on)); }

    /// A prefix for all keys, including those of mirrors, locks and registrations. No separator is added. Default: none.
    config& key_namespace(std::string_view bytes) &
    {
        return set_as("etcd_config_set_namespace", "namespace", bytes);
    }
    config&& key_namespace(std::string_view bytes) && { return std::move(key_namespace(bytes)); }

    /// Turns receipts on, and stores them below this key prefix. The client can then retry a write without applying it twice.
    /// Default: none.
    config& receipts(std::string_view bytes) &
    {
        return set_nonempty("etcd_config_set_receipts", "receipts", bytes);
    }
    config&& receipts(std::string_view bytes) && { return std::move(receipts(bytes)); }

    /// Concurrent gets of single keys share a request. Their results are the same, but etcd counts transactions. Default: true.
    config& batch_reads(bool on = true) &
    {
        return set_as("etcd_config_set", "batch_reads", on ? "true" : "false");
    }
    config&& batch_reads(bool on = true) && { return std::move(batch_reads(on)); }

    /// Concurrent puts and deletes of single keys without a condition share a request, and then also a revision. Default:
    /// false.
    config& batch_writes(bool on = true) &
    {
        return set_as("etcd_config_set", "batch_writes", on ? "true" : "false");
    }
    config&& batch_writes(bool on = true) && { return std::move(batch_writes(on)); }

    /// Concurrent conditional writes and small transactions on different keys share a request, and then also a revision.
    /// Default: false.
    config& batch_transactions(bool on = true) &
    {
        return set_as("etcd_config_set", "batch_transactions", on ? "true" : "false");
    }
    config&& batch_transactions(bool on = true) && { return std::move(batch_transactions(on)); }

    /// Concurrent updates of one key build on each other and share a commit. Watchers miss the values in between. Default:
    /// false.
    config& combine_updates(bool on = true) &
    {
        return set_as("etcd_config_set", "combine_updates", on ? "true" : "false");
    }
    config&& combine_updates(bool on = true) && { return std::move(combine_updates(on)); }

    /// How stale a connected mirror may be. A higher age costs etcd fewer requests. Default: 5s.
    config& max_mirror_age(duration time) &
    {
        return set_as("etcd_config_set_max_mirror_age_ms", "max_mirror_age", std::to_string(time.milliseconds()) + "ms");
    }
    config&& max_mirror_age(duration time) && { return std::move(max_mirror_age(time)); }

    /// The library that carries requests over v2. hyper takes less processor time. Default: reqwest.
    config& v2_transport(std::string_view text) &
    {
        return set_as("etcd_config_set", "v2_transport", text);
    }
    config&& v2_transport(std::string_view text) && { return std::move(v2_transport(text)); }

    /// The prefix below which the keys are stored over v3. Default: none.
    config& v3_root(std::string_view prefix) &
    {
        return set_as("etcd_config_set_v3_root", "v3_root", prefix);
    }
    config&& v3_root(std::string_view prefix) && { return std::move(v3_root(prefix)); }

    /// The URL path before every key over v2. Default: /v2/keys.
    config& keys_prefix(std::string_view prefix) &
    {
        return set_as("etcd_config_set_keys_prefix", "keys_prefix", prefix);
    }
    config&& keys_prefix(std::string_view prefix) && { return std::move(keys_prefix(prefix)); }

    /// Over v3, a watcher reports a new key as set, and not as create. Default: false.
    config& new_keys_as_set(bool on = true) &
    {
        return set_as("etcd_config_set_new_keys_as_set", "new_keys_as_set", on ? "true" : "false");
    }
    config&& new_keys_as_set(bool on = true) && { return std::move(new_keys_as_set(on)); }

    /// A get sees every acknowledged write. Otherwise a member answers from its own copy, which can be old. Default: true.
    config& quorum_reads(bool on = true) &
    {
        return set_as("etcd_config_set_quorum_reads", "quorum_reads", on ? "true" : "false");
    }
    config&& quorum_reads(bool on = true) && { return std::move(quorum_reads(on)); }

    /// A get without a quorum skips a member that has been cut off from the majority for 3 s. Default: false.
    config& refuse_isolated(bool on = true) &
    {
        return set_as("etcd_config_set_refuse_isolated", "refuse_isolated", on ? "true" : "false");
    }
    config&& refuse_isolated(bool on = true) && { return std::move(refuse_isolated(on)); }

    /// A plain set is retried after it may have reached a member, so it can be applied twice, or over a newer value. Default:
    /// false.
    config& resend_sets(bool on = true) &
    {
        return set_as("etcd_config_set_resend_sets", "resend_sets", on ? "true" : "false");
    }
    config&& resend_sets(bool on = true) && { return std::move(resend_sets(on)); }

    /// The metrics of calls get a label with the name of their operation. Default: false.
    config& operation_label(bool on = true) &
    {
        return set_as("etcd_config_set_operation_label", "operation_label", on ? "true" : "false");
    }
    config&& operation_label(bool on = true) && { return std::move(operation_label(on)); }
