// The blocking stub of gRPC C++, with one channel for all threads.
#include "calls.h"

#include "kv.grpc.pb.h"

#include <algorithm>
#include <grpcpp/grpcpp.h>

using namespace etcdserverpb;

static std::unique_ptr<KV::Stub> stub;

void stub_open(const char *address)
{
    grpc::ChannelArguments arguments;
    // gRPC would use the environment's proxy even for loopback.
    arguments.SetInt(GRPC_ARG_ENABLE_HTTP_PROXY, 0);
    stub = KV::NewStub(grpc::CreateCustomChannel(address, grpc::InsecureChannelCredentials(), arguments));
}

bool stub_put(const char *key, const char *value)
{
    grpc::ClientContext context;
    PutRequest request;
    PutResponse response;
    request.set_key(key);
    request.set_value(value);
    return stub->Put(&context, request, &response).ok() && response.header().revision() > 0;
}

bool stub_get(const char *key, size_t count, size_t length)
{
    grpc::ClientContext context;
    RangeRequest request;
    RangeResponse response;
    request.set_key(key);
    if (count > 1) {
        request.set_range_end(key);
        request.mutable_range_end()->back()++;
    }
    if (!stub->Range(&context, request, &response).ok() || response.header().revision() <= 0) return false;
    const auto &kvs = response.kvs();
    return static_cast<size_t>(kvs.size()) == count &&
           std::all_of(kvs.begin(), kvs.end(), [&](const KeyValue &kv) { return kv.value().size() == length; });
}
