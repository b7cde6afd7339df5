// What must not compile. CMakeLists.txt defines one name after the other, and expects the text that follows it from the compiler.
// Without any of them everything here is fine.
#include <etcd_client.hpp>

#include <functional>

void must_not_compile(etcd::client& client, etcd::result<bool>& healthy, etcd::queue& queue)
{
    const etcd::response response = client.get("/a").value();
    (void)response.node();

#ifdef RESULT_IS_IGNORED // nodiscard
    client.set("/a", "b");
#endif
#ifdef SUCCESS_IS_IGNORED // nodiscard
    client.sync();
#endif
#ifdef FUTURE_IS_IGNORED // nodiscard
    client.get_async("/a");
#endif
#ifdef RESULT_IS_A_BOOL // convert|conversion
    const bool is_set = client.set("/a", "b");
    (void)is_set;
#endif
#ifdef ANSWER_IS_TAKEN_FOR_SUCCESS // has_value
    if (healthy) return;
#endif
#ifdef NODE_OUTLIVES_ITS_RESPONSE // deleted
    const etcd::node node = client.get("/a").value().node();
    (void)node;
#endif
#ifdef CHILDREN_OUTLIVE_THEIR_RESPONSE // deleted
    for (const auto& child : client.get("/a").value().node().children()) (void)child;
#endif
#ifdef ARROW_OUTLIVES_ITS_RESULT // deleted
    const std::string_view json = client.get("/a")->json();
    (void)json;
#endif
#ifdef MESSAGE_OUTLIVES_ITS_ERROR // deleted
    const std::string_view message = client.get("/a").error().message();
    (void)message;
#endif
#ifdef VIEW_OUTLIVES_ITS_RESPONSE // deleted
    const etcd::response_view view = client.get("/a").value();
    (void)view;
#endif
#ifdef VIEW_OUTLIVES_ITS_ERROR // deleted
    const etcd::error_view view = client.get("/a").error();
    (void)view;
#endif
#ifdef STRING_OUTLIVES_ITS_LIST // deleted
    const std::string_view endpoint = client.endpoints().value()[0];
    (void)endpoint;
#endif
#ifdef KEY_VALUE_OUTLIVES_ITS_RESPONSE // deleted
    (void)client.kv().get("a").value().front();
#endif
#ifdef LOCK_IS_NOT_KEPT // nodiscard
    client.lock("job").value();
#endif
#ifdef JOB_RETURNS_A_RESULT // the job must return void
    (void)client.with_lock("job", [&](const etcd::lock&) { return client.kv().put("a", "b"); });
#endif
#ifdef UNLOCK_OUTLIVES_ITS_LOCK // deleted
    (void)client.lock("job").value().unlock_async();
#endif
#ifdef CLOSE_OUTLIVES_ITS_SESSION // deleted
    (void)client.session().value().close_async();
#endif
#ifdef CLIENT_IS_COPIED // deleted
    const etcd::client copy = client;
    (void)copy;
#endif
#ifdef CALLBACK_TAKES_SOMETHING_ELSE // a future's callback takes an etcd::result
    (void)client.get_async("/a").on_ready(queue, [](int) {});
#endif
#ifdef NUMBER_IS_A_DURATION // convert|conversion
    (void)client.get("/a", {}, etcd::context::with_timeout(500));
#endif
    (void)healthy;
    (void)queue;
}
