// What needs gRPC's library does not compile, and the compiler says why: once for each function here.
#include <etcd/SyncClient.hpp>

#ifdef REFUSED
template <int>
struct Arguments {
    void SetLoadBalancingPolicyName(const std::string&);
};

void constructor() { etcd::SyncClient("host:2379", Arguments<1>()); }
void factory() { delete etcd::SyncClient::WithSSL("host:2379", Arguments<2>(), "ca.pem"); }
void channel(etcd::SyncClient& client) { client.grpc_channel(); }
void token(etcd::SyncClient& client) { client.current_auth_token(); }
#endif
