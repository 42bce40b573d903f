"""Detects use of the client in a forked child process.

gRPC's threads do not survive a fork, and its asyncio interface cannot restart them. Once a process has opened a connection,
any gRPC call in a child of that process would crash or hang, and could disturb the parent's connections.
"""

from __future__ import annotations

import os

import grpc.aio

from .errors import UsedAfterFork

_FORK_SUPPORT = "GRPC_ENABLE_FORK_SUPPORT"

# The process that started gRPC; 0 before the first connection.
_owner = 0


def is_child() -> bool:
    """Returns whether this process was forked from one that had used a client."""
    return _owner not in (0, os.getpid())


def check() -> None:
    """Raises `UsedAfterFork` if this process cannot use gRPC."""
    if is_child():
        raise UsedAfterFork(
            f"cannot use a client in this process, because it was forked after process {_owner} had used one, and gRPC does "
            'not survive a fork: use multiprocessing\'s start method "spawn" or "forkserver", or fork before the first call'
        )


def claim() -> None:
    """Like `check`, and records that this process uses gRPC. Call it on an event loop."""
    global _owner
    check()
    if not _owner:
        _owner = os.getpid()
        _start_grpc()


def _start_grpc() -> None:
    """Starts gRPC so that a child that does not use it is safe."""
    # gRPC's fork handlers restart some of its threads in the child, where they can abort the process. They cannot work
    # with the asyncio interface, so disable them unless the user has chosen. gRPC reads the variable when it starts.
    is_chosen = _FORK_SUPPORT in os.environ
    os.environ.setdefault(_FORK_SUPPORT, "0")
    try:
        # This reference is never released. Otherwise gRPC would shut down when its last channel is garbage-collected,
        # which crashes or hangs a child as it exits.
        grpc.aio.init_grpc_aio()
    finally:
        if not is_chosen:
            del os.environ[_FORK_SUPPORT]
