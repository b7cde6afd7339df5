// The constructors and calls that SyncClient and Client have in common.
#pragma once

#include "../v3/Transaction.hpp"
#include "client_state.hpp"
#include "elections.hpp"

namespace etcdv3 {
namespace detail {

/// Follows the leader of an election. It may outlive its client.
class Observer {
public:
    Observer(const Call& call, const std::string& name) : observation_(std::make_shared<Observation>(call, name)) {}
    Observer(const Observer&) = delete;
    Observer& operator=(const Observer&) = delete;
    /// Ends a WaitOnce that is waiting on another thread.
    ~Observer() { observation_->stop(); }

    /// Returns the leader in value(): first the one at the time of observe(), then each new leader and each proclaimed value. Waits
    /// without a time limit while there is no news. One thread at a time may call it.
    etcd::Response WaitOnce() { return std::shared_ptr<Observation>(observation_)->next(); }

private:
    std::shared_ptr<Observation> observation_;
};

/// Any number of threads may use a client at once. Calls report errors in their Response. A lease of 0 means none.
///
/// `Self` is the public class. `Runner` says where a call runs, and whether it returns a Response or a task.
template <class Self, class Runner>
class BasicClient : public ClientBase {
    using Result = typename Runner::Result;
    using Text = const std::string&;

public:
    using Observer = detail::Observer;

    // Constructors send nothing. Commas or semicolons separate the addresses. If a setting is unusable, each call says so.

    BasicClient(Text addresses, LoadBalancer = "") : ClientBase(Settings::plain(addresses)) {}
    /// Logs in, unless the user or the password is empty. The token is renewed when it expires, so its TTL is not needed.
    BasicClient(Text addresses, Text user, Text password, int /*auth_token_ttl*/ = 300, LoadBalancer = "")
        : ClientBase(Settings::with_user(addresses, user, password))
    {
    }
    /// Uses TLS, with the paths of PEM files. Empty texts mean the system's authorities, no client certificate, and the address's host.
    BasicClient(Text addresses, Text ca, Text cert, Text private_key, Text target_name_override, LoadBalancer = "")
        : ClientBase(Settings::with_tls(addresses, ca, cert, private_key, target_name_override))
    {
    }

    // The caller deletes these clients.

    static Self* WithUrl(Text addresses, LoadBalancer = "") { return new Self(addresses); }
    static Self* WithUser(Text addresses, Text user, Text password, int /*auth_token_ttl*/ = 300, LoadBalancer = "")
    {
        return new Self(addresses, user, password);
    }
    static Self* WithSSL(Text addresses, Text ca, Text cert = "", Text private_key = "", Text target_name_override = "", LoadBalancer = "")
    {
        return new Self(addresses, ca, cert, private_key, target_name_override);
    }

    /// Limits each later call, also the wait for a lock or an election, but not the wait for a change. 0, the default, means no limit.
    template <class Period = std::micro, class Rep>
    void set_grpc_timeout(const std::chrono::duration<Rep, Period>& timeout)
    {
        state_->limit.set(timeout);
    }
    std::chrono::microseconds get_grpc_timeout() const { return state_->limit.get(); }

    // Reading. A limit of 0 means none, and a revision of 0 the newest. A range excludes its end.

    /// Gives the store's revision in index().
    Result head() { return on_keys(head_call(std::string(1, '\0'))); }
    /// A missing key gives ERROR_KEY_NOT_FOUND.
    Result get(Text key, int64_t revision = 0) { return on_keys(get_call(Range(key), 0, revision, false)); }
    /// Lists the keys that begin with `prefix`, with their values. An empty list is a success.
    Result ls(Text prefix, size_t limit = 0, int64_t revision = 0)
    {
        return on_keys(get_call(Range::prefix(prefix), limit, revision, false));
    }
    Result ls(Text key, Text range_end, size_t limit = 0, int64_t revision = 0)
    {
        return on_keys(get_call(Range(key, range_end), limit, revision, false));
    }
    /// Like ls, without the values.
    Result keys(Text prefix, size_t limit = 0, int64_t revision = 0)
    {
        return on_keys(get_call(Range::prefix(prefix), limit, revision, true));
    }
    Result keys(Text key, Text range_end, size_t limit = 0, int64_t revision = 0)
    {
        return on_keys(get_call(Range(key, range_end), limit, revision, true));
    }

    // Writing. A write that may have reached etcd is not sent again.

    /// Gives what it has replaced in prev_value().
    Result put(Text key, Text value, int64_t lease = 0) { return on_keys(put_call(key, value, lease)); }
    Result set(Text key, Text value, int64_t lease = 0) { return put(key, value, lease); }
    /// Creates a key, or gives ERROR_KEY_ALREADY_EXISTS. value() is the key's state afterwards, as for modify and modify_if.
    Result add(Text key, Text value, int64_t lease = 0)
    {
        return on_keys(guarded_call(CREATE_ACTION, if_index(key, 0), Operation::put(key, value, lease, false), key_already_exists()));
    }
    /// Changes a key that exists, or gives ERROR_KEY_NOT_FOUND.
    Result modify(Text key, Text value, int64_t lease = 0)
    {
        Txn if_exists = if_number(key, c::kv_version, c::greater, 0);
        return on_keys(guarded_call(UPDATE_ACTION, std::move(if_exists), Operation::put(key, value, lease, true), key_not_found()));
    }
    /// Changes a key that has this value, or gives ERROR_COMPARE_FAILED.
    Result modify_if(Text key, Text value, Text old_value, int64_t lease = 0)
    {
        return swap_if(if_value(key, old_value), key, value, lease);
    }
    /// Changes a key that has this modified index, or gives ERROR_COMPARE_FAILED.
    Result modify_if(Text key, Text value, int64_t old_index, int64_t lease = 0)
    {
        return swap_if(if_index(key, old_index), key, value, lease);
    }
    /// Gives ERROR_COMPARE_FAILED if the failure branch has run. values() has the results of the gets and deletes.
    Result txn(const Transaction& transaction) { return on_keys(KvCall{TXN_ACTION, operation_of(transaction), compare_failed()}); }

    // Deleting. values() has what was deleted. If that is nothing, rm and rmdir give ERROR_KEY_NOT_FOUND.

    Result rm(Text key) { return on_keys(delete_call(Range(key))); }
    Result rm_if(Text key, Text old_value) { return delete_if(if_value(key, old_value), key); }
    Result rm_if(Text key, int64_t old_index) { return delete_if(if_index(key, old_index), key); }
    /// With `recursive`, deletes all keys that begin with `key`. An empty key then means the whole store.
    Result rmdir(Text key, bool recursive = false) { return on_keys(delete_call(Range(key, "", recursive))); }
    Result rmdir(Text key, Text range_end) { return on_keys(delete_call(Range(key, range_end))); }
    Result rmdir(Text key, const char* range_end) { return rmdir(key, std::string(range_end)); }

    // Waiting for the next changes, through any outage. `from_index` is the first revision of interest, and 0 means now. If the store
    // has not reached it, the response comes at once and has no events. etcd has the watch before Client returns its task.

    Result watch(Text key, bool recursive = false) { return watch_once(Range(key, "", recursive), 0); }
    Result watch(Text key, int64_t from_index, bool recursive = false) { return watch_once(Range(key, "", recursive), from_index); }
    Result watch(Text key, Text range_end, int64_t from_index = 0) { return watch_once(Range(key, range_end), from_index); }
    Result watch(Text key, const char* range_end) { return watch(key, std::string(range_end)); }

    // Leases. TTLs are seconds. value() has the id and the TTL.

    Result leasegrant(int ttl)
    {
        return briefly([ttl](const Call& call) { return run_leasegrant(call, ttl); });
    }
    Result leaserevoke(int64_t lease)
    {
        return write_briefly([lease](const Call& call) { return call.respond(LEASEREVOKE, revoke_lease(call, lease)); });
    }
    /// A lease that has ended is a success, with the TTL -1.
    Result leasetimetolive(int64_t lease)
    {
        return briefly([lease](const Call& call) { return run_leasetimetolive(call, lease); });
    }
    Result leases() { return briefly(run_leases); }

    // Members.

    Result list_member() { return briefly(run_list_member); }
    /// Commas separate the URLs. members() has the new member.
    Result add_member(Text peer_urls, bool is_learner)
    {
        return write_briefly([=](const Call& call) { return run_add_member(call, peer_urls, is_learner); });
    }
    Result remove_member(uint64_t id)
    {
        return write_briefly([id](const Call& call) { return run_remove_member(call, id); });
    }

    // Locks, which exclude those of etcd-cpp-apiv3 and of etcdctl. A waiter keeps its place through an outage.

    /// Waits for the lock. The client renews its lease of `lease_ttl` seconds until unlock, or until the client is destroyed.
    Result lock(Text name, int lease_ttl = 10)
    {
        const std::shared_ptr<ClientState> state = state_;
        return Runner::run_waiting(state->new_call(), [=](const Call& call) { return state->locks.lock(call, name, lease_ttl); });
    }
    /// The caller keeps the lease alive. A lease that holds the lock gets it again at once.
    Result lock_with_lease(Text name, int64_t lease)
    {
        return Runner::run_waiting(state_->new_call(), [=](const Call& call) { return run_lock_with_lease(call, name, lease); });
    }
    /// Takes the lock_key() of any client. Even Client returns only when it is done, so that a program may exit next.
    Result unlock(Text lock_key) { return Runner::finished(state_->locks.unlock(state_->new_call(), lock_key)); }

    // Elections, which are those of etcd-cpp-apiv3 and of etcdctl.

    /// Waits until the lease is the leader. value() has the key, and in created_index() the revision, for proclaim and resign.
    Result campaign(Text name, int64_t lease, Text value)
    {
        return Runner::run_waiting(state_->new_call(), [=](const Call& call) { return run_campaign(call, name, lease, value); });
    }
    Result proclaim(Text /*name*/, int64_t /*lease*/, Text key, int64_t revision, Text value)
    {
        return on_keys(proclaim_call(key, revision, value));
    }
    Result resign(Text /*name*/, int64_t /*lease*/, Text key, int64_t revision) { return on_keys(resign_call(key, revision)); }
    /// Gives the leader in value(), or ERROR_GRPC_UNKNOWN if there is none.
    Result leader(Text name) { return on_keys(leader_call(name)); }
    std::unique_ptr<Observer> observe(Text name) { return std::unique_ptr<Observer>(new Observer(state_->new_call(), name)); }

    // What cannot be offered. A program that uses it does not compile.

    static Self* WithSSL(Text addresses, ChannelArguments, Text ca, Text cert = "", Text private_key = "", Text target_name_override = "");
    std::shared_ptr<void> grpc_channel() const
    {
        static_assert(sizeof(Self) == 0, "libetcd_client has no gRPC channel: create one with grpc::CreateChannel for your own stubs");
        return nullptr;
    }
    std::string current_auth_token() const
    {
        static_assert(sizeof(Self) == 0, "libetcd_client does not reveal its token: log in separately for your own stubs");
        return "";
    }

protected:
    explicit BasicClient(const ClientBase& other) : ClientBase(other) {}

private:
    Result on_keys(KvCall asked) { return Runner::run_on_keys(state_->new_call(), std::move(asked)); }
    Result briefly(const typename Runner::Work& work) { return Runner::run_brief(state_->new_call(), work); }
    Result write_briefly(const typename Runner::Work& work) { return Runner::run_brief_write(state_->new_call(), work); }

    static Txn if_index(Text key, int64_t index) { return if_number(key, c::kv_mod_revision, c::equal, index); }

    Result swap_if(Txn guard, Text key, Text value, int64_t lease)
    {
        return on_keys(guarded_call(COMPARESWAP_ACTION, std::move(guard), Operation::put(key, value, lease, false), compare_failed()));
    }

    Result delete_if(Txn guard, Text key)
    {
        return on_keys(guarded_call(COMPAREDELETE_ACTION, std::move(guard), Operation::remove(Range(key), true), compare_failed()));
    }

    Result watch_once(const Range& range, int64_t from_index)
    {
        const Call call = state_->new_call();
        const auto started = std::make_shared<OneShotWatch>(call, range, from_index);
        return Runner::run_waiting(call, [started](const Call&) { return started->finish(); });
    }
};

} // namespace detail
} // namespace etcdv3
