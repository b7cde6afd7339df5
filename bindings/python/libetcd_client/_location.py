"""Names the system's library. In a wheel with a library of its own, packaging/python/build_hook.py replaces this file."""

import sys

LIBRARY = {"win32": "etcd_client.dll", "darwin": "libetcd_client.0.dylib"}.get(sys.platform, "libetcd_client.so.0")
