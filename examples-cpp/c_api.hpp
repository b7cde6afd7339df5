// For the examples that call C functions: ownership by std::unique_ptr, and failures as exceptions.
#ifndef C_API_HPP
#define C_API_HPP

#include <etcd_client.h>

#include <memory>
#include <stdexcept>

struct deleter {
    void operator()(etcd_context* context) const { etcd_context_free(context); }
    void operator()(etcd_error* error) const { etcd_error_free(error); }
    void operator()(etcd_kv_get_options* options) const { etcd_kv_get_options_free(options); }
    void operator()(etcd_kv_put_options* options) const { etcd_kv_put_options_free(options); }
    void operator()(etcd_kv_response* response) const { etcd_kv_response_free(response); }
    void operator()(etcd_kv_txn* txn) const { etcd_kv_txn_free(txn); }
    void operator()(etcd_lock* lock) const { etcd_lock_free(lock); }
    void operator()(etcd_mirror* mirror) const { etcd_mirror_free(mirror); }
    void operator()(etcd_registration* registration) const { etcd_registration_free(registration); }
};

template <class Object>
using owned = std::unique_ptr<Object, deleter>;

struct failure : std::runtime_error {
    explicit failure(const etcd_error* error) : std::runtime_error(etcd_error_message(error)), status(etcd_error_status(error)) {}
    etcd_status status;
};

// Calls a function whose last parameter is the error.
template <class Function, class... Arguments>
void call(Function function, Arguments... arguments)
{
    etcd_error* error = nullptr;
    if (function(arguments..., &error) != ETCD_OK) throw failure(owned<etcd_error>(error).get());
}

// Calls a function whose last parameters are a new object and the error.
template <class Object, class Function, class... Arguments>
owned<Object> make(Function function, Arguments... arguments)
{
    Object* object = nullptr;
    call(function, arguments..., &object);
    return owned<Object>(object);
}

#endif
