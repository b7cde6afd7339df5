module EtcdClient
  # Runs a cluster: Client#maintenance. An `endpoint` is a member's URL; where it may be nil, that is the first that answers.
  class Maintenance
    include Part

    ALARMS = { nospace: Constants::ALARM_NOSPACE, corrupt: Constants::ALARM_CORRUPT }.freeze
    DOWNGRADES = {
      validate: Constants::DOWNGRADE_VALIDATE, enable: Constants::DOWNGRADE_ENABLE, cancel: Constants::DOWNGRADE_CANCEL
    }.freeze
    STATUS_FIELDS = {
      member_id: :etcd_member_status_member_id,
      cluster_id: :etcd_member_status_cluster_id,
      leader_id: :etcd_member_status_leader_id,
      version: :etcd_member_status_version,
      storage_version: :etcd_member_status_storage_version,
      revision: :etcd_member_status_revision,
      db_size: :etcd_member_status_db_size,
      db_size_in_use: :etcd_member_status_db_size_in_use,
      db_quota: :etcd_member_status_db_quota,
      raft_index: :etcd_member_status_raft_index,
      raft_term: :etcd_member_status_raft_term,
      raft_applied_index: :etcd_member_status_raft_applied_index,
      learner: :etcd_member_status_is_learner,
      downgrading: :etcd_member_status_is_downgrading,
      downgrade_version: :etcd_member_status_downgrade_version
    }.freeze

    # Sizes are in bytes.
    Status = Struct.new(*STATUS_FIELDS.keys, :errors) do
      alias_method :learner?, :learner
      alias_method :downgrading?, :downgrading
    end
    # `type` is :nospace or :corrupt, or the number of an alarm that is newer than this gem.
    Alarm = Struct.new(:member_id, :type)
    KVHash = Struct.new(:value, :revision, :compact_revision)

    def status(endpoint = nil, **limits)
      result = Result.new(:etcd_future_take_member_status, :etcd_member_status_free) do |status|
        fields = STATUS_FIELDS.values.map { |function| Native.send(function, status) }
        Status.new(*fields, Member.strings(Native.etcd_member_status_errors(status))).freeze
      end
      @calls.finish(result, :etcd_maintenance_status_async, Arguments.optional_text("endpoint", endpoint), **limits)
    end

    # A KVHash of a member's history up to a revision (0: the newest), to compare members.
    def hash_kv(endpoint = nil, revision: 0, **limits)
      arguments = Arguments.optional_text("endpoint", endpoint), Arguments.integer("revision", revision)
      result = Result.new(:etcd_future_take_hash) do |value, hashed, compacted|
        KVHash.new(Output.number(value, "L"), Output.number(hashed), Output.number(compacted)).freeze
      end
      @calls.finish(result, :etcd_maintenance_hash_kv_async, *arguments, **limits)
    end

    def alarms(**limits)
      result = Result.new(:etcd_future_take_alarms, :etcd_alarms_free) do |alarms|
        Array.new(Native.etcd_alarms_len(alarms)) do |index|
          type = Native.etcd_alarms_type(alarms, index)
          Alarm.new(Native.etcd_alarms_member_id(alarms, index), ALARMS.key(type) || type).freeze
        end
      end
      @calls.finish(result, :etcd_maintenance_alarms_async, **limits)
    end

    # Ends the alarms of a member and a type; nil means all.
    def disarm(member_id: nil, type: nil, **limits)
      type = type.nil? ? Constants::ALARM_NONE : Arguments.choice("type", type, ALARMS)
      @calls.finish(Result::NOTHING, :etcd_maintenance_disarm_async, Arguments.optional_text("member_id", member_id), type, **limits)
    end

    def move_leader(member_id, **limits)
      @calls.finish(Result::NOTHING, :etcd_maintenance_move_leader_async, Arguments.text("member_id", member_id), **limits)
    end

    # Checks (:validate), starts (:enable) or cancels (:cancel) a downgrade to a version such as "3.6". Returns the cluster's version.
    def downgrade(action, version = nil, **limits)
      arguments = Arguments.choice("action", action, DOWNGRADES), Arguments.optional_text("version", version)
      @calls.finish(Result::TEXT, :etcd_maintenance_downgrade_async, *arguments, **limits)
    end

    # Shrinks a member's database file. It has no default timeout.
    def defragment(endpoint, **limits)
      @calls.finish(Result::NOTHING, :etcd_maintenance_defragment_async, Arguments.text("endpoint", endpoint), **limits)
    end

    # Saves a member's database; `path` is replaced only by a complete file. It has no default timeout. A block gets the bytes
    # received and remaining, and leaving it cancels a download that still runs.
    def snapshot(endpoint, path, timeout: nil, context: nil, &progress)
      arguments = Arguments.text("endpoint", endpoint), Arguments.path("path", path)
      client = @calls.pointer
      Worker.run(context, timeout, progress) do |limit, worker|
        callback = Native.callback(%i[pointer uint64 uint64]) { |_, *bytes| worker.report(*bytes) } if progress
        Error.check_call { |error| Native.etcd_maintenance_snapshot(client, limit, *arguments, callback, nil, error) }
      end
    end
  end
end
