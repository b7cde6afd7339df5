"""Lets a test state an exception and a result side by side."""

import grpc


def outcome(call):
    """The result, or the name of the exception."""
    try:
        return call()
    except grpc.RpcError:
        return "RpcError"
    except Exception as error:  # noqa: BLE001
        return type(error).__name__
