// --- The enumerations, generated from etcd_client.h by `make generate`. Do not edit them. ---
// ETCD_ERR_CANCELED is status::canceled, and so on. Errors and logs of this header use language::cpp.
// A later library may return other values, which are passed through.

/// Whether a write was applied. See etcd_outcome.
enum class outcome : etcd_outcome {
    not_applied = ETCD_NOT_APPLIED,
    maybe_applied = ETCD_MAYBE_APPLIED,
    applied = ETCD_APPLIED,
};

/// The language or command whose user reads a message. See etcd_language.
enum class language : etcd_language {
    c = ETCD_LANGUAGE_C,
    cpp = ETCD_LANGUAGE_CPP,
    go = ETCD_LANGUAGE_GO,
    python = ETCD_LANGUAGE_PYTHON,
    ruby = ETCD_LANGUAGE_RUBY,
    etcdc = ETCD_LANGUAGE_ETCDC,
};

/// How a client chooses its pinned endpoint, the one that calls try first. See etcd_selection_mode.
enum class selection_mode : etcd_selection_mode {
    random = ETCD_SELECT_RANDOM,
    leader = ETCD_SELECT_LEADER,
    nearest = ETCD_SELECT_NEAREST,
    balanced = ETCD_SELECT_BALANCED,
};

/// The etcd API that a client uses. See etcd_protocol.
enum class protocol : etcd_protocol {
    automatic = ETCD_PROTOCOL_AUTO,
    v2 = ETCD_PROTOCOL_V2,
    v3 = ETCD_PROTOCOL_V3,
};

/// A field of a key-value, to sort by or to compare. See etcd_kv_field.
enum class kv_field : etcd_kv_field {
    key = ETCD_KV_KEY,
    version = ETCD_KV_VERSION,
    create_revision = ETCD_KV_CREATE_REVISION,
    mod_revision = ETCD_KV_MOD_REVISION,
    value = ETCD_KV_VALUE,
    lease = ETCD_KV_LEASE,
};

/// How a field in the store must relate to the operand of a comparison. See etcd_compare.
enum class compare : etcd_compare {
    equal = ETCD_EQUAL,
    greater = ETCD_GREATER,
    less = ETCD_LESS,
    not_equal = ETCD_NOT_EQUAL,
};

/// A kind of change to a key in etcd v3. See etcd_event_type.
enum class event_type : etcd_event_type {
    put = ETCD_EVENT_PUT,
    remove = ETCD_EVENT_DELETE,
};

/// The operation that a response or event describes. See etcd_action.
enum class action : etcd_action {
    unknown = ETCD_ACTION_UNKNOWN,
    get = ETCD_ACTION_GET,
    set = ETCD_ACTION_SET,
    create = ETCD_ACTION_CREATE,
    update = ETCD_ACTION_UPDATE,
    remove = ETCD_ACTION_DELETE,
    compare_and_swap = ETCD_ACTION_COMPARE_AND_SWAP,
    compare_and_delete = ETCD_ACTION_COMPARE_AND_DELETE,
    expire = ETCD_ACTION_EXPIRE,
    resync = ETCD_ACTION_RESYNC,
};

/// Whether a key must exist before it is set. See etcd_prev_exist.
enum class prev_exist : etcd_prev_exist {
    ignore = ETCD_PREV_IGNORE,
    exist = ETCD_PREV_EXIST,
    no_exist = ETCD_PREV_NO_EXIST,
};

/// A log level. See etcd_log_level.
enum class log_level : etcd_log_level {
    error = ETCD_LOG_ERROR,
    warn = ETCD_LOG_WARN,
    info = ETCD_LOG_INFO,
    debug = ETCD_LOG_DEBUG,
};

/// The permission to grant or revoke. See etcd_permission.
enum class permission : etcd_permission {
    read = ETCD_READ,
    write = ETCD_WRITE,
    read_write = ETCD_READ_WRITE,
};

/// A kind of alarm that a member of etcd v3 can raise. See etcd_alarm_type.
enum class alarm_type : etcd_alarm_type {
    none = ETCD_ALARM_NONE,
    no_space = ETCD_ALARM_NOSPACE,
    corrupt = ETCD_ALARM_CORRUPT,
};

/// A step of a downgrade. See etcd_downgrade_action.
enum class downgrade_action : etcd_downgrade_action {
    validate = ETCD_DOWNGRADE_VALIDATE,
    enable = ETCD_DOWNGRADE_ENABLE,
    cancel = ETCD_DOWNGRADE_CANCEL,
};

/// The result of a call. See etcd_status.
enum class status : etcd_status {
    ok = ETCD_OK,
    invalid_argument = ETCD_ERR_INVALID_ARGUMENT,
    closed = ETCD_ERR_CLOSED,
    would_deadlock = ETCD_ERR_WOULD_DEADLOCK,
    forked = ETCD_ERR_FORKED,
    busy = ETCD_ERR_BUSY,
    already_taken = ETCD_ERR_ALREADY_TAKEN,
    not_ready = ETCD_ERR_NOT_READY,
    unsupported = ETCD_ERR_UNSUPPORTED,
    canceled = ETCD_ERR_CANCELED,
    deadline_exceeded = ETCD_ERR_DEADLINE_EXCEEDED,
    cluster = ETCD_ERR_CLUSTER,
    no_endpoints = ETCD_ERR_NO_ENDPOINTS,
    no_leader_endpoint = ETCD_ERR_NO_LEADER_ENDPOINT,
    api_not_served = ETCD_ERR_API_NOT_SERVED,
    connect = ETCD_ERR_CONNECT,
    dns = ETCD_ERR_DNS,
    tls = ETCD_ERR_TLS,
    io = ETCD_ERR_IO,
    timeout = ETCD_ERR_TIMEOUT,
    http_status = ETCD_ERR_HTTP_STATUS,
    no_leader = ETCD_ERR_NO_LEADER,
    too_many_redirects = ETCD_ERR_TOO_MANY_REDIRECTS,
    bad_redirect = ETCD_ERR_BAD_REDIRECT,
    api = ETCD_ERR_API,
    auth = ETCD_ERR_AUTH,
    members = ETCD_ERR_MEMBERS,
    invalid_response = ETCD_ERR_INVALID_RESPONSE,
    empty_body = ETCD_ERR_EMPTY_BODY,
    too_large = ETCD_ERR_TOO_LARGE,
    condition = ETCD_ERR_CONDITION,
    locked = ETCD_ERR_LOCKED,
    lease_lost = ETCD_ERR_LEASE_LOST,
    no_memory = ETCD_ERR_NO_MEMORY,
    panic = ETCD_ERR_PANIC,
    internal = ETCD_ERR_INTERNAL,
};

/// etcd's own error codes: from 1000 on, those of v3. ETCD_API_KEY_NOT_FOUND is api_code::key_not_found, and so on.
enum class api_code : std::int32_t {
    none = 0,
    key_not_found = ETCD_API_KEY_NOT_FOUND,
    compare_failed = ETCD_API_COMPARE_FAILED,
    not_file = ETCD_API_NOT_FILE,
    no_more_peer = ETCD_API_NO_MORE_PEER,
    not_dir = ETCD_API_NOT_DIR,
    node_exist = ETCD_API_NODE_EXIST,
    key_is_preserved = ETCD_API_KEY_IS_PRESERVED,
    root_read_only = ETCD_API_ROOT_READ_ONLY,
    dir_not_empty = ETCD_API_DIR_NOT_EMPTY,
    existing_peer_addr = ETCD_API_EXISTING_PEER_ADDR,
    unauthorized = ETCD_API_UNAUTHORIZED,
    value_required = ETCD_API_VALUE_REQUIRED,
    prev_value_required = ETCD_API_PREV_VALUE_REQUIRED,
    ttl_nan = ETCD_API_TTL_NAN,
    index_nan = ETCD_API_INDEX_NAN,
    value_or_ttl_required = ETCD_API_VALUE_OR_TTL_REQUIRED,
    timeout_nan = ETCD_API_TIMEOUT_NAN,
    name_required = ETCD_API_NAME_REQUIRED,
    index_or_value_required = ETCD_API_INDEX_OR_VALUE_REQUIRED,
    index_value_mutex = ETCD_API_INDEX_VALUE_MUTEX,
    invalid_field = ETCD_API_INVALID_FIELD,
    invalid_form = ETCD_API_INVALID_FORM,
    refresh_value = ETCD_API_REFRESH_VALUE,
    refresh_ttl_required = ETCD_API_REFRESH_TTL_REQUIRED,
    raft_internal = ETCD_API_RAFT_INTERNAL,
    leader_elect = ETCD_API_LEADER_ELECT,
    watcher_cleared = ETCD_API_WATCHER_CLEARED,
    event_index_cleared = ETCD_API_EVENT_INDEX_CLEARED,
    standby_internal = ETCD_API_STANDBY_INTERNAL,
    invalid_active_size = ETCD_API_INVALID_ACTIVE_SIZE,
    invalid_remove_delay = ETCD_API_INVALID_REMOVE_DELAY,
    client_internal = ETCD_API_CLIENT_INTERNAL,
    empty_key = ETCD_API_EMPTY_KEY,
    key_missing = ETCD_API_KEY_MISSING,
    value_provided = ETCD_API_VALUE_PROVIDED,
    lease_provided = ETCD_API_LEASE_PROVIDED,
    too_many_ops = ETCD_API_TOO_MANY_OPS,
    duplicate_key = ETCD_API_DUPLICATE_KEY,
    invalid_client_api_version = ETCD_API_INVALID_CLIENT_API_VERSION,
    invalid_sort_option = ETCD_API_INVALID_SORT_OPTION,
    member_bad_urls = ETCD_API_MEMBER_BAD_URLS,
    request_too_large = ETCD_API_REQUEST_TOO_LARGE,
    user_empty = ETCD_API_USER_EMPTY,
    role_empty = ETCD_API_ROLE_EMPTY,
    auth_failed = ETCD_API_AUTH_FAILED,
    permission_not_given = ETCD_API_PERMISSION_NOT_GIVEN,
    invalid_auth_management = ETCD_API_INVALID_AUTH_MANAGEMENT,
    auth_old_revision = ETCD_API_AUTH_OLD_REVISION,
    downgrade_version_format = ETCD_API_DOWNGRADE_VERSION_FORMAT,
    downgrade_target_version = ETCD_API_DOWNGRADE_TARGET_VERSION,
    compacted = ETCD_API_COMPACTED,
    future_revision = ETCD_API_FUTURE_REVISION,
    lease_ttl_too_large = ETCD_API_LEASE_TTL_TOO_LARGE,
    no_space = ETCD_API_NO_SPACE,
    too_many_requests = ETCD_API_TOO_MANY_REQUESTS,
    lease_not_found = ETCD_API_LEASE_NOT_FOUND,
    member_not_found = ETCD_API_MEMBER_NOT_FOUND,
    lease_exists = ETCD_API_LEASE_EXISTS,
    member_exists = ETCD_API_MEMBER_EXISTS,
    peer_url_exists = ETCD_API_PEER_URL_EXISTS,
    member_not_enough_started = ETCD_API_MEMBER_NOT_ENOUGH_STARTED,
    member_not_learner = ETCD_API_MEMBER_NOT_LEARNER,
    learner_not_ready = ETCD_API_LEARNER_NOT_READY,
    too_many_learners = ETCD_API_TOO_MANY_LEARNERS,
    cluster_id_mismatch = ETCD_API_CLUSTER_ID_MISMATCH,
    root_user_missing = ETCD_API_ROOT_USER_MISSING,
    root_role_missing = ETCD_API_ROOT_ROLE_MISSING,
    user_exists = ETCD_API_USER_EXISTS,
    user_not_found = ETCD_API_USER_NOT_FOUND,
    role_exists = ETCD_API_ROLE_EXISTS,
    role_not_found = ETCD_API_ROLE_NOT_FOUND,
    role_not_granted = ETCD_API_ROLE_NOT_GRANTED,
    permission_not_granted = ETCD_API_PERMISSION_NOT_GRANTED,
    auth_not_enabled = ETCD_API_AUTH_NOT_ENABLED,
    not_leader = ETCD_API_NOT_LEADER,
    not_capable = ETCD_API_NOT_CAPABLE,
    not_supported_for_learner = ETCD_API_NOT_SUPPORTED_FOR_LEARNER,
    bad_leader_transferee = ETCD_API_BAD_LEADER_TRANSFEREE,
    cluster_version_unavailable = ETCD_API_CLUSTER_VERSION_UNAVAILABLE,
    downgrade_in_process = ETCD_API_DOWNGRADE_IN_PROCESS,
    no_inflight_downgrade = ETCD_API_NO_INFLIGHT_DOWNGRADE,
    permission_denied = ETCD_API_PERMISSION_DENIED,
    invalid_auth_token = ETCD_API_INVALID_AUTH_TOKEN,
    corrupt = ETCD_API_CORRUPT,
    unhealthy_cluster = ETCD_API_UNHEALTHY_CLUSTER,
};
