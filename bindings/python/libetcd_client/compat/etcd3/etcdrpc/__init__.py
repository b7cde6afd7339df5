"""The responses and constants of etcd's protocol, as plain Python objects. There are no stubs, and no requests to fill in."""

from typing import TYPE_CHECKING

from . import kv_pb2, rpc_pb2  # noqa: F401
from .rpc_pb2 import *  # noqa: F403, RUF100 (the default rules do not ask for this)

if not TYPE_CHECKING:  # which would accept any attribute

    def __getattr__(name):
        raise AttributeError(f"etcd3.etcdrpc has no {name!r}: libetcd_client has no gRPC stubs; use the client's methods")
