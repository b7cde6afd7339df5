// Reads, writes and transactions.
#pragma once

#include "harness.hpp"

#include <etcd/v3/Transaction.hpp>

TEST(a_missing_key_has_code_100_and_the_revision)
{
    etcd::SyncClient client(endpoints());
    const int64_t revision = OK(client.put(key("other"), "")).index();
    const std::string missing = key("missing");
    for (const auto& response : {client.get(missing), client.rm(missing), client.rmdir(missing, true), client.modify(missing, "")}) {
        CHECK(CODE(etcd::ERROR_KEY_NOT_FOUND, response).index() >= revision);
        CHECK(response.error_message() == "etcd-cpp-apiv3: key not found");
    }
    CHECK(OK(client.ls(missing)).keys().empty());
    CHECK(OK(client.ls(missing, missing + "z")).values().empty());
    const etcd::Response head = OK(client.head());
    CHECK(head.index() >= revision && head.cluster_id() != 0 && head.member_id() != 0 && head.raft_term() != 0);
}

TEST(writes_return_the_previous_and_the_new_value)
{
    etcd::SyncClient client(endpoints());
    const std::string name = key(std::string("a\0b", 3)), bytes("1\0\xff", 3);
    const etcd::Response added = OK(client.add(name, bytes));
    CHECK(added.action() == "create" && added.value().key() == name && added.value().as_string() == bytes);
    CHECK(added.value().version() == 1 && added.value().created_index() == added.index() && added.duration().count() > 0);
    CHECK(CODE(etcd::ERROR_KEY_ALREADY_EXISTS, client.add(name, "2")).value().as_string() == bytes);

    const etcd::Response put = OK(client.put(name, "2", 0));
    CHECK(put.action() == "set" && put.prev_value().as_string() == bytes && put.value().key().empty());
    const etcd::Response modified = OK(client.modify(name, "3"));
    CHECK(modified.action() == "update" && modified.prev_value().as_string() == "2" && modified.value().as_string() == "3");
    CHECK(OK(client.get(name, put.index())).value().as_string() == "2");
    CHECK(OK(client.get(name)).values().empty());

    const etcd::Response removed = OK(client.rm(name));
    CHECK(removed.action() == "delete" && removed.value().as_string() == "3" && removed.prev_value().as_string() == "3");
}

TEST(conditional_writes_compare_a_value_or_an_index)
{
    etcd::SyncClient client(endpoints());
    const std::string name = key("a");
    CODE(etcd::ERROR_COMPARE_FAILED, client.modify_if(name, "1", ""));
    const int64_t first = OK(client.modify_if(name, "1", 0)).index();
    CHECK(CODE(etcd::ERROR_COMPARE_FAILED, client.modify_if(name, "2", "0")).value().as_string() == "1");
    const int64_t second = OK(client.modify_if(name, "2", "1")).value().modified_index();
    CODE(etcd::ERROR_COMPARE_FAILED, client.rm_if(name, first));
    CODE(etcd::ERROR_COMPARE_FAILED, client.rm_if(name, "1"));
    CHECK(OK(client.rm_if(name, second)).prev_value().as_string() == "2");
}

TEST(ranges_have_prefixes_ends_limits_and_revisions)
{
    etcd::SyncClient client(endpoints());
    const int64_t first = OK(client.put(key("a"), "1")).index();
    for (const char* name : {"b", "b\xff", "b\xff\xff", "c"}) OK(client.put(key(name), "2"));
    CHECK(OK(client.ls(key("b\xff"))).keys() == etcd::Keys{key("b\xff"), key("b\xff\xff")});
    CHECK(OK(client.ls(key(""), 2)).keys() == etcd::Keys{key("a"), key("b")});
    CHECK(OK(client.ls(key(""), static_cast<size_t>(-1))).keys().size() == 5);
    CHECK(OK(client.ls(key(""), 0, first)).keys().size() == 1);
    CHECK(OK(client.ls(key("a"), key("c"))).value(3).as_string() == "2");
    const etcd::Response listed = OK(client.keys(key("a"), key("b")));
    CHECK(listed.keys() == etcd::Keys{key("a")} && listed.value(0).as_string().empty());
    CHECK(throws<std::out_of_range>([&] { listed.key(1); }));

    CODE(etcd::ERROR_KEY_NOT_FOUND, client.rmdir(key("")));
    CHECK(OK(client.rmdir(key("a"), key("b").c_str())).keys() == etcd::Keys{key("a")});
    CHECK(OK(client.rmdir(key(""), true)).keys().size() == 4);
    CHECK(etcdv3::detail::string_plus_one("\xff") == etcdv3::NUL);
}

TEST(a_transaction_flattens_its_results)
{
    etcd::SyncClient client(endpoints());
    OK(client.put(key("a"), "1"));
    OK(client.put(key("b"), "2"));
    const auto nested = std::make_shared<etcdv3::Transaction>();
    nested->setup_put(key("nested"), "4");
    nested->add_success_range(key("a"));

    etcdv3::Transaction txn;
    txn.add_failure_range(key(""), "", true, 2);
    txn.setup_delete(key("missing"));
    txn.setup_delete(key("b"));
    txn.add_success_txn(nested);
    txn.setup_put(key("c"), "3");
    txn.add_success_range(key("c"));
    txn.add_compare_create(key("c"), 0);
    txn.add_compare_value(key("a"), etcdv3::CompareResult::LESS, "3", key("c"));
    const etcd::Response done = OK(client.txn(txn));
    CHECK(done.keys() == etcd::Keys{key("b"), key("c")} && done.value().as_string() == "2" && done.prev_value().as_string() == "2");
    CHECK(OK(client.get(key("nested"))).value().as_string() == "4");
    CHECK(CODE(etcd::ERROR_COMPARE_FAILED, client.txn(txn)).keys() == etcd::Keys{key("a"), key("c")});
    OK(client.txn(etcdv3::Transaction()));
}

TEST(each_comparison_has_its_field_and_relation)
{
    using etcdv3::CompareResult;
    using etcdv3::Transaction;
    etcd::SyncClient client(endpoints());
    const std::string name = key("a");
    const int64_t lease = OK(client.leasegrant(600)).value().lease();
    const int64_t created = OK(client.put(name, "1")).index(), modified = OK(client.put(name, "2", lease)).index();
    const auto holds = [&](const std::function<void(Transaction&)>& build) {
        Transaction txn;
        build(txn);
        const etcd::Response response = client.txn(txn);
        return response.is_ok() || CODE(etcd::ERROR_COMPARE_FAILED, response).is_ok();
    };
    CHECK(holds([&](Transaction& txn) { txn.add_compare_version(name, 2); }));
    CHECK(holds([&](Transaction& txn) { txn.add_compare_version(key("missing"), CompareResult::GREATER, -1); }));
    CHECK(holds([&](Transaction& txn) { txn.add_compare_create(name, created); }));
    CHECK(holds([&](Transaction& txn) { txn.add_compare_mod(name, modified); }));
    CHECK(holds([&](Transaction& txn) { txn.add_compare_lease(name, lease); }));
    CHECK(!holds([&](Transaction& txn) { txn.add_compare_mod(key(""), CompareResult::LESS, modified, key("z")); }));
    CHECK(!holds([&](Transaction& txn) { txn.setup_compare_or_swap(name, "2", "3"); }));
    CHECK(!holds([&](Transaction& txn) { txn.setup_compare_or_delete(name, modified, name); }));
    CHECK(holds([&](Transaction& txn) { txn.setup_compare_and_create(name, modified, key("b"), "1"); }));
    CHECK(holds([&](Transaction& txn) { txn.setup_compare_and_swap(name, "2", "3"); }));
    CHECK(holds([&](Transaction& txn) { txn.setup_compare_and_delete(name, "3", name); }));
    CHECK(OK(client.ls(key(""))).keys() == etcd::Keys{key("b")});
}

TEST(a_refusal_has_the_code_and_text_of_etcd)
{
    etcd::Client client(endpoints());
    for (const etcd::Response& response : {client.put(key("a"), "1", 12345).get(), client.leaserevoke(12345).get()})
        CHECK(CODE(etcdv3::ERROR_GRPC_NOT_FOUND, response).error_message() == "etcdserver: requested lease not found");
    CODE(etcdv3::ERROR_GRPC_OUT_OF_RANGE, client.get(key("a"), INT64_MAX).get());
    CODE(etcdv3::ERROR_GRPC_INVALID_ARGUMENT, client.get("").get());
}
