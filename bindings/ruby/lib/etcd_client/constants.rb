# Generated from include/etcd_client.h by `make generate`. Do not edit.
# frozen_string_literal: true

module EtcdClient
  # Of this gem. That of the loaded library is EtcdClient.library_version.
  VERSION = "0.7.0"

  # The constants of the C API, without ETCD_. etcd's own error codes are in Code.
  module Constants # rubocop:disable Metrics/ModuleLength
    SIZE_MAX = [-1].pack("j").unpack1("J")

    # etcd_outcome
    NOT_APPLIED = 0
    MAYBE_APPLIED = 1
    APPLIED = 2

    # etcd_language
    LANGUAGE_C = 0
    LANGUAGE_CPP = 1
    LANGUAGE_GO = 2
    LANGUAGE_PYTHON = 3
    LANGUAGE_RUBY = 4
    LANGUAGE_ETCDC = 5

    # etcd_selection_mode
    SELECT_RANDOM = 0
    SELECT_LEADER = 1
    SELECT_NEAREST = 2
    SELECT_BALANCED = 3

    # etcd_protocol
    PROTOCOL_AUTO = 0
    PROTOCOL_V2 = 2
    PROTOCOL_V3 = 3

    # etcd_kv_field
    KV_KEY = 0
    KV_VERSION = 1
    KV_CREATE_REVISION = 2
    KV_MOD_REVISION = 3
    KV_VALUE = 4
    KV_LEASE = 5

    # etcd_compare
    EQUAL = 0
    GREATER = 1
    LESS = 2
    NOT_EQUAL = 3

    # etcd_event_type
    EVENT_PUT = 0
    EVENT_DELETE = 1

    # etcd_lock_flags
    LOCK_SHARED = 1
    LOCK_NO_WAIT = 2

    # etcd_action
    ACTION_UNKNOWN = 0
    ACTION_GET = 1
    ACTION_SET = 2
    ACTION_CREATE = 3
    ACTION_UPDATE = 4
    ACTION_DELETE = 5
    ACTION_COMPARE_AND_SWAP = 6
    ACTION_COMPARE_AND_DELETE = 7
    ACTION_EXPIRE = 8
    ACTION_RESYNC = 9

    # etcd_prev_exist
    PREV_IGNORE = 0
    PREV_EXIST = 1
    PREV_NO_EXIST = 2

    # etcd_log_level
    LOG_ERROR = 1
    LOG_WARN = 2
    LOG_INFO = 3
    LOG_DEBUG = 4

    # etcd_permission
    READ = 0
    WRITE = 1
    READ_WRITE = 2

    # etcd_alarm_type
    ALARM_NONE = 0
    ALARM_NOSPACE = 1
    ALARM_CORRUPT = 2

    # etcd_downgrade_action
    DOWNGRADE_VALIDATE = 0
    DOWNGRADE_ENABLE = 1
    DOWNGRADE_CANCEL = 2

    # etcd_status
    OK = 0
    ERR_INVALID_ARGUMENT = 1
    ERR_CLOSED = 2
    ERR_WOULD_DEADLOCK = 3
    ERR_FORKED = 4
    ERR_BUSY = 5
    ERR_ALREADY_TAKEN = 6
    ERR_NOT_READY = 7
    ERR_UNSUPPORTED = 8
    ERR_CANCELED = 100
    ERR_DEADLINE_EXCEEDED = 101
    ERR_CLUSTER = 200
    ERR_NO_ENDPOINTS = 201
    ERR_NO_LEADER_ENDPOINT = 202
    ERR_API_NOT_SERVED = 203
    ERR_CONNECT = 300
    ERR_DNS = 301
    ERR_TLS = 302
    ERR_IO = 303
    ERR_TIMEOUT = 304
    ERR_HTTP_STATUS = 305
    ERR_NO_LEADER = 306
    ERR_TOO_MANY_REDIRECTS = 307
    ERR_BAD_REDIRECT = 308
    ERR_API = 400
    ERR_AUTH = 401
    ERR_MEMBERS = 402
    ERR_INVALID_RESPONSE = 403
    ERR_EMPTY_BODY = 404
    ERR_TOO_LARGE = 405
    ERR_CONDITION = 406
    ERR_LOCKED = 407
    ERR_LEASE_LOST = 408
    ERR_NO_MEMORY = 900
    ERR_PANIC = 901
    ERR_INTERNAL = 902

    # Special lengths
    STRLEN = SIZE_MAX
    PREFIX = SIZE_MAX - 1
    MIRROR_MISSING = -1
    MIRROR_FAILED = -2

    # The name of each value, at that index.
    OUTCOMES = %i[not_applied maybe_applied applied].freeze
    EVENT_TYPES = %i[put delete].freeze

    # The words that the library reads as true and as false.
    TRUE_WORDS = %w[true t 1 yes y on].freeze
    FALSE_WORDS = %w[false f 0 no n off].freeze
  end
  private_constant :Constants
end
