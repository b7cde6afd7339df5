"""The API of python-etcd3 0.12.0, with the additions of its last commit. It needs neither gRPC nor protobuf.

    from libetcd_client.compat import etcd3

    with etcd3.client("etcd-1,etcd-2,etcd-3") as etcd:
        etcd.put("greeting", "hello")
        value, metadata = etcd.get("greeting")

Start reading at client.py. Modules without an underscore have the names of the original's.
"""

from . import etcdrpc, events, exceptions, leases, locks, members, transactions, utils, watch  # noqa: F401
from .client import Endpoint, Etcd3Client, MultiEndpointEtcd3Client, Transactions, client
from .exceptions import Etcd3Exception
from .leases import Lease
from .locks import Lock
from .members import Member

__version__ = "0.12.0"  # that of the API, which programs test

__all__ = [
    "Endpoint",
    "Etcd3Client",
    "Etcd3Exception",
    "Lease",
    "Lock",
    "Member",
    "MultiEndpointEtcd3Client",
    "Transactions",
    "client",
    "etcdrpc",
]
