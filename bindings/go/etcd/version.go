package etcd

// #include <etcd_client.h>
import "C"

// Version is that of the loaded library, such as "1.2.3".
func Version() string { return C.GoString(C.etcd_version()) }

// VersionNumber is the same as major * 65536 + minor * 256 + patch.
func VersionNumber() uint32 { return uint32(C.etcd_version_number()) }

// BuildInfo describes the build of the loaded library, for bug reports.
func BuildInfo() string { return C.GoString(C.etcd_build_info()) }
