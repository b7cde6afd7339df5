"""Which call, type and constant belongs to which section: a group of the site, and a page of the manual."""

import re
from dataclasses import dataclass

from .origins import origin_of


@dataclass(frozen=True)
class Section:
    # The name of its manual page, and of its group on the site.
    page: str
    title: str
    # What the calls do, in the words of a manual page's first line.
    does: str
    # The files of src/capi whose declarations belong here.
    files: str = ""
    # The names that belong here whatever their file is; each has to match wholly.
    names: str = ""


SECTIONS = [
    Section(
        "etcd_status_name", "Statuses and versions", "what a call reports, and which library is loaded",
        files="opening.h status.rs version.rs",
    ),
    Section(
        "etcd_config_new", "Configuration", "endpoints, credentials, time limits and the log of a client",
        files="client/config.rs client/settings.rs client/log.rs", names="etcd_drop_fn",
    ),
    Section("etcd_config_read_env", "The environment", "settings from etcdctl's variables", files="client/environment.rs"),
    Section("etcd_config_add_ca_file", "TLS", "certificates and the authorities that are trusted", files="client/tls.rs"),
    Section(
        "etcd_config_set_quorum_reads", "Consistency", "how old an answer may be, and whether a write is sent again",
        names="etcd_config_set_(quorum_reads|refuse_isolated|resend_sets|receipts)",
    ),
    Section("etcd_context_new", "Contexts", "cancel calls and limit their time", files="border/context.rs"),
    Section(
        "etcd_error_status", "Errors", "what went wrong, where, and whether a write happened",
        files="border/error.rs", names="etcd_outcome|ETCD_API_.*",
    ),
    Section("etcd_client_new", "Clients", "make, close and free a client of an etcd cluster", files="client/mod.rs"),
    Section(
        "etcd_client_sync", "Endpoints of the cluster", "find the endpoints of a cluster, and keep them up to date",
        files="client/discovery.rs", names="etcd_client_(sync|.*auto_sync)",
    ),
    Section("etcd_client_health", "Health, versions and statistics", "what a server says of itself", files="client/monitoring.rs"),
    Section(
        "etcd_client_metrics", "Metrics", "a client's counters, and whether it reaches its cluster",
        names="etcd_client_(metrics|on_reachability)|etcd_reachability_fn|etcd_config_set_operation_label",
    ),
    Section("etcd_config_set_hook", "Hooks", "trace each call", files="border/call_view.rs client/hook.rs"),
    Section("etcd_config_set_dialer", "Dialers", "open the connections yourself", files="client/dialer.rs"),
    Section("etcd_keys_get", "Keys API: reading", "read a key or list a directory", names="etcd_keys_get|etcd_get_options.*"),
    Section(
        "etcd_keys_set", "Keys API: writing", "set, create or update a key, with or without a condition",
        files="keys/mod.rs keys/options.rs",
    ),
    Section(
        "etcd_keys_create_in_order", "Keys API: in-order keys", "create keys whose names sort by creation",
        names="etcd_keys_create_in_order|etcd_create_in_order_options.*",
    ),
    Section(
        "etcd_keys_delete", "Keys API: deleting", "delete a key or a directory, with or without a condition",
        names="etcd_keys_delete|etcd_delete_options.*",
    ),
    Section("etcd_response_node", "Keys API: responses", "read the answer to a keys call or an event", files="keys/response.rs"),
    Section("etcd_watcher_new", "Keys API: watchers", "the changes of a key or a tree, one after another", files="keys/watcher.rs"),
    Section(
        "etcd_kv_get", "v3 API: reading", "read a key or a range of etcd v3",
        files="kv/get_options.rs", names="etcd_kv_get|ETCD_PREFIX",
    ),
    Section(
        "etcd_kv_put", "v3 API: writing", "write a key of etcd v3, with or without a condition",
        names="etcd_kv_put|etcd_kv_put_options.*",
    ),
    Section(
        "etcd_kv_delete", "v3 API: deleting", "delete keys or old revisions of etcd v3",
        names="etcd_kv_(delete|compact)|etcd_kv_delete_options.*",
    ),
    Section(
        "etcd_kv_commit", "v3 API: transactions", "compare, read and write several keys atomically",
        files="kv/txn.rs", names="etcd_kv_commit|etcd_kv_txn_set_lock|etcd_kv_field|etcd_compare",
    ),
    Section("etcd_kv_update", "v3 API: updates", "change keys depending on their values", files="recipes/stm.rs"),
    Section("etcd_mirror_new", "v3 API: mirrors", "read from a local copy of a prefix", files="recipes/mirror.rs"),
    Section("etcd_kv_get_many", "v3 API: lists of keys", "read or write many keys in few requests", files="kv/many.rs"),
    Section("etcd_kv_scan_new", "v3 API: scans", "read a large range page by page", files="kv/scan.rs"),
    Section(
        "etcd_kv_response_get", "v3 API: responses", "read the response to a key-value call",
        files="kv/response.rs border/key_value.rs",
    ),
    Section("etcd_lease_grant", "Leases", "grant, renew, inspect and revoke leases", files="kv/lease.rs"),
    Section("etcd_session_new", "Sessions", "a lease that renews itself", files="recipes/session.rs"),
    Section("etcd_registration_new", "Registrations", "keep a key in etcd while the process lives", files="recipes/registration.rs"),
    Section("etcd_kv_watcher_new", "v3 API: watchers", "the state and the changes of a range", files="kv/watcher.rs"),
    Section("etcd_kv_events_kv", "v3 API: events", "read a batch of a watcher", files="kv/events.rs", names="etcd_event_type"),
    Section("etcd_members_list", "Members", "list and change the members of a cluster", files="admin/members.rs"),
    Section(
        "etcd_maintenance_status", "Maintenance", "status, alarms, defragmentation, leadership, downgrades and snapshots",
        files="admin/maintenance.rs admin/member_status.rs", names="etcd_alarm_type",
    ),
    Section(
        "etcd_lock_acquire", "Locks", "let one process at a time do something",
        files="recipes/lock.rs recipes/lock_fence.rs recipes/lock_for_lease.rs",
    ),
    Section(
        "etcd_auth_enable", "Authentication", "switch users and passwords on and off",
        names="etcd_auth_(enable|disable|status|revision)",
    ),
    Section("etcd_auth_user_add", "Users", "users, their passwords and their roles", files="admin/auth.rs"),
    Section("etcd_auth_role_add", "Roles", "roles, and the keys that they may read and write", files="admin/roles.rs admin/ranges.rs"),
    Section("etcd_strings_new", "Lists of strings", "lists of names and URLs, and texts", files="border/strings.rs"),
    Section(
        "etcd_future_wait", "Futures", "wait for a call that goes on by itself, and take its result",
        files="border/future.rs", names="etcd_future_take_.*",
    ),
    Section("etcd_queue_new", "Queues", "callbacks in an event loop", files="border/queue.rs"),
    Section("etcd_kv_get_async", "Calls that do not block", "begin a call and return at once", names="etcd_.*_async"),
]


def section_of(name):
    """The one section that the name belongs to. A constant goes with its enumeration."""
    origin = origin_of(name)
    if origin.enumeration:
        return section_of(origin.enumeration)
    by_name = [section for section in SECTIONS if re.fullmatch(section.names, name)]
    found = by_name or [section for section in SECTIONS if origin.file in section.files.split()]
    if len(found) != 1:
        pages = ", ".join(section.page for section in found) or "no section"
        raise SystemExit(f"scripts/generate/documentation/sections.py: {name} of {origin.file} belongs to {pages}; it has to be one.")
    return found[0]


def by_section(declarations):
    """Each section with what belongs to it, in the header's order."""
    belongs = {section: [] for section in SECTIONS}
    for declaration in declarations:
        belongs[section_of(declaration.name)].append(declaration)
    for section, members in belongs.items():
        if not any(member.name == section.page for member in members):
            raise SystemExit(f"scripts/generate/documentation/sections.py: there is no {section.page} to give its page the name.")
    return belongs
