// A header of a program, with the name and the guard of this library's.
#ifndef ETCD_CLIENT_H
#define ETCD_CLIENT_H

namespace program {
struct etcd_config {
    const char* address;
};
} // namespace program

#endif
