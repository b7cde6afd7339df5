"""Which call, type and constant belongs to which section: a group of the site, and a page of the manual."""

import re
from dataclasses import dataclass


@dataclass(frozen=True)
class Section:
    # The name of its manual page, and of its group on the site.
    page: str
    title: str
    # What the calls do, in the words of a manual page's first line.
    does: str
    # The names that belong here; each has to match wholly.
    names: str

    def has(self, name):
        return re.fullmatch(self.names, name) is not None


SECTIONS = [
    Section(
        "etcd_status_name", "Statuses and versions", "what a call reports, and which library is loaded",
        "etcd_status|etcd_status_.*|ETCD_OK|ETCD_ERR_.*|etcd_version|etcd_version_number|etcd_build_info"
        "|ETCD_CLIENT_VERSION.*|ETCD_STRLEN",
    ),
    Section(
        "etcd_config_new", "Configuration", "endpoints, credentials, time limits and the log of a client",
        "etcd_config|etcd_config_(new|free|add_endpoint|set_(credentials|token|.*timeout_ms|selection_mode|max_.*|keys_prefix|v3_root|proxy|log.*"
        "|protocol|namespace|wait_for_ready))|etcd_selection_mode|ETCD_SELECT_.*|etcd_log_.*|ETCD_LOG_.*|etcd_protocol|ETCD_PROTOCOL_.*"
        "|etcd_drop_fn",
    ),
    Section(
        "etcd_config_read_env", "The environment", "settings from etcdctl's variables",
        "etcd_config_read_env|etcd_client_from_env|etcd_env_variable",
    ),
    Section(
        "etcd_config_add_ca_file", "TLS", "certificates and the authorities that are trusted",
        "etcd_config_(add_ca_.*|set_system_roots|set_client_cert_.*|set_server_name|set_insecure_skip_verify)",
    ),
    Section(
        "etcd_config_set_quorum_reads", "Consistency", "how old an answer may be, and whether a write is sent again",
        "etcd_config_set_(quorum_reads|refuse_isolated|resend_sets|receipts)",
    ),
    Section("etcd_context_new", "Contexts", "cancel calls and limit their time", "etcd_context|etcd_context_.*"),
    Section(
        "etcd_error_status", "Errors", "what went wrong, where, and whether a write happened",
        "etcd_error|etcd_error_.*|etcd_outcome|ETCD_(NOT_|MAYBE_)?APPLIED|ETCD_API_.*|etcd_language|ETCD_LANGUAGE_.*",
    ),
    Section(
        "etcd_client_new", "Clients", "make, close and free a client of an etcd cluster",
        "etcd_client|etcd_client_(new|free|close|protocol|endpoints|set_endpoints|set_credentials|request_timeout_ms)",
    ),
    Section(
        "etcd_client_sync", "Endpoints of the cluster", "find the endpoints of a cluster, and keep them up to date",
        "etcd_client_(sync|auto_sync|start_auto_sync|stop_auto_sync)|etcd_discover_srv.*",
    ),
    Section(
        "etcd_client_health", "Health, versions and statistics", "what a server says of itself",
        "etcd_client_(version|health|stats)|etcd_server_version.*",
    ),
    Section(
        "etcd_client_metrics", "Metrics", "a client's counters, and whether it reaches its cluster",
        "etcd_client_(metrics|on_reachability)|etcd_reachability_fn|etcd_config_set_operation_label",
    ),
    Section("etcd_config_set_hook", "Hooks", "trace each call", "etcd_config_set_hook|etcd_hook_fn|etcd_call|etcd_call_.*"),
    Section(
        "etcd_keys_get", "Reading keys", "read a key or list a directory", "etcd_keys_get|etcd_get_options.*",
    ),
    Section(
        "etcd_keys_set", "Writing keys", "set, create or update a key, with or without a condition",
        "etcd_keys_(set|create|update|keep_alive)|etcd_set_options.*|etcd_prev_exist|ETCD_PREV_.*",
    ),
    Section(
        "etcd_keys_create_in_order", "In-order keys", "create keys whose names sort by creation",
        "etcd_keys_create_in_order|etcd_create_in_order_options.*",
    ),
    Section(
        "etcd_keys_delete", "Deleting keys", "delete a key or a directory, with or without a condition",
        "etcd_keys_delete|etcd_delete_options.*",
    ),
    Section(
        "etcd_response_node", "Responses and nodes", "read the answer to a keys call or an event",
        "etcd_response|etcd_response_.*|etcd_node|etcd_node_.*|etcd_action|ETCD_ACTION_.*",
    ),
    Section(
        "etcd_watcher_new", "Watchers", "the changes of a key or a tree, one after another",
        "etcd_watcher|etcd_watcher_.*|etcd_watch_fn",
    ),
    Section("etcd_kv_get", "Key-value: reading", "read a key or a range of etcd v3", "etcd_kv_get|etcd_kv_get_options.*|ETCD_PREFIX"),
    Section(
        "etcd_kv_put", "Key-value: writing", "write a key of etcd v3, with or without a condition", "etcd_kv_put|etcd_kv_put_options.*",
    ),
    Section(
        "etcd_kv_delete", "Key-value: deleting", "delete keys or old revisions of etcd v3",
        "etcd_kv_(delete|compact)|etcd_kv_delete_options.*",
    ),
    Section(
        "etcd_kv_commit", "Key-value: transactions", "compare, read and write several keys atomically",
        "etcd_kv_commit|etcd_kv_txn.*|etcd_kv_field|ETCD_KV_.*|etcd_compare|ETCD_(EQUAL|NOT_EQUAL|GREATER|LESS)",
    ),
    Section(
        "etcd_kv_update", "Key-value: updates", "change keys depending on their values",
        "etcd_kv_(update|transact|change|stm)(?!.*_async).*",
    ),
    Section("etcd_mirror_new", "Key-value: mirrors", "read from a local copy of a prefix", "etcd_mirror.*|ETCD_MIRROR_.*"),
    Section("etcd_kv_scan_new", "Key-value: scans", "read a large range page by page", "etcd_kv_scan(?!.*_async).*"),
    Section(
        "etcd_kv_response_get", "Key-value: responses", "read the response to a key-value call",
        "etcd_kv_response.*|etcd_kv|etcd_kv_(key|value|version|create_revision|mod_revision|lease)",
    ),
    Section("etcd_lease_grant", "Leases", "grant, renew, inspect and revoke leases", "etcd_lease(?!.*_async).*"),
    Section("etcd_session_new", "Sessions", "a lease that renews itself", "etcd_session(?!.*_async).*"),
    Section("etcd_registration_new", "Registrations", "keep a key in etcd while the process lives", "etcd_registration.*"),
    Section("etcd_kv_watcher_new", "Key-value: watchers", "the state and the changes of a range", "etcd_kv_watch(?!.*_async).*"),
    Section("etcd_kv_events_kv", "Key-value: events", "read a batch of a watcher", "etcd_kv_events.*|etcd_event_type|ETCD_EVENT_.*"),
    Section(
        "etcd_members_list", "Members", "list and change the members of a cluster",
        "etcd_members?|etcd_members?_(?!status|.*_async).*",
    ),
    Section(
        "etcd_maintenance_status", "Maintenance", "status, alarms, defragmentation, leadership, downgrades and snapshots",
        "etcd_maintenance_.*|etcd_member_status.*|etcd_alarm.*|ETCD_ALARM_.*|etcd_downgrade_action|ETCD_DOWNGRADE_.*|etcd_snapshot_fn",
    ),
    Section(
        "etcd_lock_acquire", "Locks and leaders", "let one process at a time do something",
        "etcd_lock(?!.*_async).*|etcd_client_(try_)?lock",
    ),
    Section("etcd_auth_enable", "Authentication", "switch users and passwords on and off", "etcd_auth_(enable|disable|status|revision)"),
    Section("etcd_auth_user_add", "Users", "users, their passwords and their roles", "etcd_auth_user_(?!.*_async).*"),
    Section(
        "etcd_auth_role_add", "Roles", "roles, and the keys that they may read and write",
        "etcd_auth_role_(?!.*_async).*|etcd_ranges.*|etcd_permission|ETCD_(READ|WRITE|READ_WRITE)",
    ),
    Section("etcd_strings_new", "Lists of strings", "lists of names and URLs, and texts", "etcd_strings.*|etcd_string_free"),
    Section(
        "etcd_future_wait", "Futures", "wait for a call that goes on by itself, and take its result",
        "etcd_future|etcd_future_.*",
    ),
    Section("etcd_queue_new", "Queues", "callbacks in an event loop", "etcd_queue|etcd_queue_.*"),
    Section("etcd_kv_get_async", "Calls that do not block", "begin a call and return at once", "etcd_.*_async"),
]


def section_of(name):
    """The one section that the name belongs to."""
    found = [section for section in SECTIONS if section.has(name)]
    if len(found) != 1:
        pages = ", ".join(section.page for section in found) or "no section"
        raise SystemExit(f"packaging/documentation/sections.py: {name} belongs to {pages}; it has to be one.")
    return found[0]


def by_section(declarations):
    """Each section with what belongs to it, in the header's order."""
    belongs = {section: [] for section in SECTIONS}
    for declaration in declarations:
        belongs[section_of(declaration.name)].append(declaration)
    for section, members in belongs.items():
        if not any(member.name == section.page for member in members):
            raise SystemExit(f"packaging/documentation/sections.py: there is no {section.page} to give its page the name.")
    return belongs
