"""The two packages that are compared."""

import warnings

from libetcd_client.compat import etcd3 as layer

with warnings.catch_warnings():
    warnings.simplefilter("ignore", DeprecationWarning)  # hundreds, from protobuf
    import etcd3 as original

__all__ = ["layer", "original"]
