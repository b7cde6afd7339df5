module EtcdClient
  # What went wrong. The message says what happened, where, and what to do next, on one line.
  class Error < StandardError
    include WrittenKeys

    # The status of the C API, a number.
    attr_reader :status
    # Whether a failed write happened: :not_applied, also of a failed read, :maybe_applied or :applied.
    attr_reader :outcome
    # The URL without credentials, where it concerns a single one.
    attr_reader :endpoint
    # What happened at each endpoint that was tried, in that order: Errors.
    attr_reader :endpoints
    # 0: there was no answer.
    attr_reader :http_status
    # etcd's own code, a constant of Code; 0: etcd did not refuse.
    attr_reader :code
    # etcd's own words: "Key not found", and of what.
    attr_reader :api_message, :api_cause
    # The index of etcd's store when it refused: a watch can start after it.
    attr_reader :api_index
    # gRPC's own code; 0: there was none.
    attr_reader :grpc_code
    # A KeyValue: the key's current state for ConditionFailed (nil if it does not exist), the holder for Locked.
    attr_reader :kv

    OUTCOMES = Constants::OUTCOMES

    # Of an etcd_error, which is copied; without one, the status alone is known.
    def initialize(message = nil, status: self.class::STATUS, pointer: nil)
      super(message || Native.etcd_error_message_in(pointer, Constants::LANGUAGE_RUBY))
      @status = status
      @outcome = OUTCOMES.fetch(Native.etcd_error_outcome(pointer))
      @endpoint = Native.etcd_error_endpoint(pointer)
      @http_status = Native.etcd_error_http_status(pointer)
      @code = Native.etcd_error_api_code(pointer)
      @api_message = Native.etcd_error_api_message(pointer)
      @api_cause = Native.etcd_error_api_cause(pointer)
      @api_index = Native.etcd_error_api_index(pointer)
      @grpc_code = Native.etcd_error_grpc_code(pointer)
      @transient = Native.etcd_error_is_transient(pointer)
      @kv = KeyValue.of(Native.etcd_error_kv(pointer))
      @written_counts = [Native.etcd_error_written_count(pointer), Native.etcd_error_maybe_written_count(pointer)]
      count = Native.etcd_error_list_len(pointer)
      @endpoints = Array.new(count) { |index| Error.copy_of(Native.etcd_error_list_get(pointer, index)) }.freeze
    end

    # Whether waiting can cure this error of a watcher, as in an outage, so read again. Otherwise somebody has to act, as after a wrong
    # certificate. Whether a write may be repeated is told by `outcome`.
    def transient? = @transient

    # The status as it is called in C, such as ETCD_ERR_CLUSTER.
    def status_name
      Native.etcd_status_name(status)
    end

    STATUS = Constants::ERR_INTERNAL
  end

  class InvalidArgument < Error
    STATUS = Constants::ERR_INVALID_ARGUMENT
  end

  # The client, or the object that was called, was closed.
  class Closed < Error
    STATUS = Constants::ERR_CLOSED
  end

  # The object was made before a fork, and only the parent process can use it.
  class Forked < Error
    STATUS = Constants::ERR_FORKED
  end

  # The context was cancelled.
  class Canceled < Error
    STATUS = Constants::ERR_CANCELED
  end

  # The timeout, the context's deadline or the client's request timeout passed.
  class DeadlineExceeded < Error
    STATUS = Constants::ERR_DEADLINE_EXCEEDED
  end

  # No endpoint gave a usable answer; `endpoints` says why.
  class ClusterError < Error; end
  # What happened at one endpoint: an entry of `endpoints`, or a write that must not be sent twice.
  class EndpointError < Error; end
  # Nothing was sent.
  class ConnectError < EndpointError; end
  # etcd refused; `code` says why.
  class ApiError < Error; end
  class KeyNotFound < ApiError; end
  class CompareFailed < ApiError; end
  class NotFile < ApiError; end
  class NotDirectory < ApiError; end
  class NodeExists < ApiError; end
  class DirectoryNotEmpty < ApiError; end
  class Unauthorized < ApiError; end
  # etcd has forgotten the events that come next: get the state, and watch again after its index.
  class EventIndexCleared < ApiError; end
  # etcd no longer has that revision.
  class Compacted < ApiError; end
  class FutureRevision < ApiError; end
  class NoSpace < ApiError; end
  class LeaseNotFound < ApiError; end
  class PermissionDenied < ApiError; end
  class AuthError < Error; end
  class MembersError < Error; end
  # The key did not have the prev_revision:, or another program has overwritten a registration.
  class ConditionFailed < Error; end
  # Somebody else holds the lock.
  class Locked < Error; end
  # The session has ended, or the lock is no longer held.
  class LeaseLost < Error; end
  # The mirror has no state yet.
  class NotReady < Error; end
  # This version or API of etcd cannot do it.
  class Unsupported < Error; end
  # The answer is not etcd's, or too large.
  class InvalidResponse < Error; end

  class Error
    BY_CODE = {
      Code::KEY_NOT_FOUND => KeyNotFound,
      Code::COMPARE_FAILED => CompareFailed,
      Code::NOT_FILE => NotFile,
      Code::NOT_DIR => NotDirectory,
      Code::NODE_EXIST => NodeExists,
      Code::DIR_NOT_EMPTY => DirectoryNotEmpty,
      Code::UNAUTHORIZED => Unauthorized,
      Code::EVENT_INDEX_CLEARED => EventIndexCleared,
      Code::COMPACTED => Compacted,
      Code::FUTURE_REVISION => FutureRevision,
      Code::NO_SPACE => NoSpace,
      Code::LEASE_NOT_FOUND => LeaseNotFound,
      Code::PERMISSION_DENIED => PermissionDenied
    }.freeze
    BY_STATUS = {
      Constants::ERR_INVALID_ARGUMENT => InvalidArgument,
      Constants::ERR_CLOSED => Closed,
      Constants::ERR_FORKED => Forked,
      Constants::ERR_CANCELED => Canceled,
      Constants::ERR_DEADLINE_EXCEEDED => DeadlineExceeded,
      Constants::ERR_CONNECT => ConnectError,
      Constants::ERR_DNS => ConnectError,
      Constants::ERR_API => ApiError,
      Constants::ERR_MEMBERS => MembersError,
      Constants::ERR_INVALID_RESPONSE => InvalidResponse,
      Constants::ERR_EMPTY_BODY => InvalidResponse,
      Constants::ERR_TOO_LARGE => InvalidResponse,
      Constants::ERR_NOT_READY => NotReady,
      Constants::ERR_UNSUPPORTED => Unsupported,
      Constants::ERR_AUTH => AuthError,
      Constants::ERR_CONDITION => ConditionFailed,
      Constants::ERR_LOCKED => Locked,
      Constants::ERR_LEASE_LOST => LeaseLost
    }.freeze
    BY_HUNDRED = { Constants::ERR_CLUSTER / 100 => ClusterError, Constants::ERR_CONNECT / 100 => EndpointError }.freeze

    class << self
      # Where the library has told no more than a status.
      def of_status(status, about = nil)
        class_of(status, 0).new([about, Native.etcd_status_text(status)].compact.join(": "), status: status)
      end

      # A copy of an etcd_error, which stays the caller's.
      def copy_of(pointer)
        status = Native.etcd_error_status(pointer)
        class_of(status, Native.etcd_error_api_code(pointer)).new(status: status, pointer: pointer)
      end

      # Raises what a function that gives no more than a status has told. `rule` says which arguments it accepts.
      def check(status, about = nil, rule = nil)
        raise InvalidArgument, "#{about}: #{rule}" if rule && status == InvalidArgument::STATUS
        raise of_status(status, about) unless status.zero?
      end

      # Calls with a place for an etcd_error, and raises what it tells.
      def check_call
        Slot.open(:etcd_error_free) do |slot|
          status = yield slot.place
          raise from(slot, status) unless status.zero?
        end
      end

      # A copy of the etcd_error in a Slot, which is empty if there was no memory for one.
      def from(slot, status) = slot.pointer ? copy_of(slot.pointer) : of_status(status)

      private

      def class_of(status, code)
        return BY_CODE.fetch(code, ApiError) if status == Constants::ERR_API

        BY_STATUS[status] || BY_HUNDRED.fetch(status / 100, Error)
      end
    end
  end
end
