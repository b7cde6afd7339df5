//! The keys API: the directories and TTLs of etcd v2, over either protocol.
