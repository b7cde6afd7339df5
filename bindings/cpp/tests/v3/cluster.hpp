// Part of v3.cpp: permissions, maintenance and monitoring.

static void roles_have_ranges(const etcd::client& client)
{
    const std::string name = "cpp-" + std::to_string(getpid());
    client.auth_role_add(name).value();
    client.auth_role_grant_range(name, etcd::key_range::prefix("a"), etcd::permission::write).value();
    const auto ranges = client.auth_role_ranges(name).value();
    CHECK(ranges[0].key == "a" && ranges[0].range_end == "b" && ranges[0].permission == etcd::permission::write, "a prefix is granted");
    client.auth_role_revoke_range(name, etcd::key_range::between("a", "b")).value();
    CHECK(client.auth_role_ranges(name).value().empty(), "and revoked");
    client.auth_role_remove(name).value();

    client.auth_user_add_without_password(name).value();
    CHECK_SUCCESS(client.auth_user_remove(name), "a user without a password was added");
    const auto revision = client.auth_revision();
    CHECK(revision ? *revision > 1 : revision.error().status() == etcd::status::unsupported, "the revision rose, unless etcd is 3.4");
}

static void administration_has_futures(const etcd::client& client)
{
    const std::string name = "cpp-future-" + std::to_string(getpid());
    const auto range = etcd::key_range::between("a", "b");
    client.auth_role_add(name).value();
    client.auth_role_grant_range_async(name, range, etcd::permission::read).await().value();
    const auto ranges = client.auth_role_ranges_async(name).await().value();
    CHECK(ranges[0].range_end == "b", "a future brings ranges");
    CHECK_SUCCESS(client.auth_role_revoke_range_async(name, range).await(), "and revokes one");
    client.auth_role_remove(name).value();
    const auto changes = client.auth_revision_async().await();
    CHECK(changes ? *changes > 1 : changes.error().status() == etcd::status::unsupported, "it brings the revision of the roles");

    const auto lease = client.lease_grant(60s).value();
    CHECK(!client.lease_list_async().await().value().empty(), "the leases");
    client.lease_revoke(lease.id).value();
    const auto revision = client.kv().put("a", "1").value().revision();
    CHECK(client.maintenance_status_async().await().value().raft_term() > 0, "a member's status");
    CHECK_EQUAL(revision, client.maintenance_hash_kv_async("", revision).await().value().revision, "a hash");
    CHECK(client.maintenance_alarms_async().await().value().empty(), "and the alarms");
}

static void members_are_maintained(const etcd::client& client)
{
    const std::string endpoint = check::endpoints().substr(0, check::endpoints().find(','));
    const auto revision = client.kv().put("a", "1").value().revision();
    const auto status = client.maintenance_status(endpoint).value();
    CHECK(status.version().substr(0, 2) == "3." && status.raft_term() > 0 && status.errors().empty(), "a member has a status");
    CHECK_EQUAL(revision, client.maintenance_hash_kv("", revision).value().revision, "a revision is hashed");
    CHECK_SUCCESS(client.maintenance_move_leader(status.leader_id()), "the leader stays");
    CHECK(!client.maintenance_downgrade(etcd::downgrade_action::validate, "2.3"), "a cluster cannot go back to etcd 2");
    CHECK_SUCCESS(client.maintenance_defragment(endpoint), "it is defragmented");
    CHECK_SUCCESS(client.maintenance_disarm(), "all alarms are disarmed");
    CHECK_FAILURE(etcd::status::invalid_argument, client.maintenance_disarm("\0"sv), "an id with a NUL does not mean all members");
    CHECK_EQUAL(etcd::api_code::member_not_learner, client.members_promote(status.member_id()).error().api_code(), "a voter is not promoted");
    CHECK(!client.members_add_learner("no URL"), "a learner needs a URL");

    const char* const directory = std::getenv("TMPDIR");
    const std::string path = (directory ? directory : "/tmp") + "/etcd-cpp-snapshot-"s + std::to_string(getpid());
    std::uint64_t size = 0;
    client.maintenance_snapshot(endpoint, path, [&](std::uint64_t received, std::uint64_t) { size = received; }).value();
    CHECK_EQUAL(static_cast<std::uint64_t>(std::ifstream(path, std::ios::ate).tellg()), size, "a snapshot reports its progress");
    std::remove(path.c_str());
    CHECK_FAILURE(etcd::status::deadline_exceeded, client.maintenance_snapshot(endpoint, path, etcd::context::with_timeout(0s)),
                  "and obeys its context");
    CHECK(client.metrics("app").value().find("\napp_") != std::string::npos, "metrics have their prefix");
}

static void responses_name_their_member(const etcd::client& client)
{
    const auto found = client.kv().get("a").value();
    const auto status = client.maintenance_status("").value();
    const auto number = [](std::string_view id) { return std::stoull(std::string(id), nullptr, 16); };
    CHECK_EQUAL(number(status.member_id()), found.member_id(), "a response has the member's id");
    CHECK_EQUAL(status.raft_term(), found.raft_term(), "its term");
    const auto set = client.set(check::key("cluster"), "").value();
    CHECK_EQUAL(number(set.cluster_id()), found.cluster_id(), "and the cluster's id");
    client.remove(check::key("cluster")).value();
}

static void learners_have_several_urls(const etcd::client& client)
{
    const silent_server one(silent_server::refusing), two(silent_server::refusing), three(silent_server::refusing);
    const auto added = client.members_add_with_urls({one.endpoint(), two.endpoint()}, true).value();
    CHECK(added.front().peer_urls().size() == 2 && added.front().is_learner(), "a learner has two peer URLs");
    // Old etcd can drop a member change that directly follows another, even one that it has refused.
    client.kv().put("a", "1").value();
    const auto refused = client.members_add_with_urls_async({three.endpoint()}, true).await().error();
    CHECK_EQUAL(etcd::api_code::too_many_learners, refused.api_code(), "a future adds a learner too, which is one too many");
    client.kv().put("a", "1").value();
    CHECK_SUCCESS(client.members_remove(added.front().id()), "it is removed");
}

static void outages_are_reported(const etcd::client&)
{
    const silent_server server;
    const auto client = etcd::client::make(etcd::config().add_endpoint(server.endpoint()).header_timeout(50ms).connect_timeout(50ms)).value();
    const etcd::queue queue;
    bool is_reported = false;
    const auto receive = [&](bool reachable, etcd::error_view reason) { is_reported = !reachable && reason.status() != etcd::status::ok; };
    client.on_reachability(queue, receive, 10ms).value();
    queue.poll_or_wait().value();
    CHECK(is_reported, "an outage has a reason");
    const auto mirror = client.mirror("").value();
    CHECK(!mirror.age() && mirror.snapshot().error().status() == etcd::status::not_ready, "a mirror is not ready");
    client.close().value();
}
