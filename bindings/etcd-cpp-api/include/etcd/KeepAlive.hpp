// etcd::KeepAlive. The class is in detail/keep_alive.hpp, because SyncClient needs it and programs expect SyncClient from this header.
#pragma once

#include "SyncClient.hpp"
#include "detail/keep_alive.hpp"
