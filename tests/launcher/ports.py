"""Reserves loopback ports, so that several test suites can run at once."""

import os
import socket
from collections.abc import Iterator

# The offsets from a node's client port in `counterfoil dev`.
RAFT_OFFSET = 100
METRICS_OFFSET = 200
HTTP_OFFSET = 300
FIX_OFFSET = 400
NODES_MAX = 9

_OFFSETS = (0, RAFT_OFFSET, METRICS_OFFSET, HTTP_OFFSET, FIX_OFFSET)
_SPAN = FIX_OFFSET + RAFT_OFFSET
_FIRST = int(os.environ.get("COUNTERFOIL_TEST_PORTS", "27000"))
# The default range ends below the ports of outgoing connections, so that a restarted server finds its port free.
_END = _FIRST + 11 * _SPAN


def _ports_of(first: int) -> list[int]:
    return [first + offset + node for offset in _OFFSETS for node in range(NODES_MAX)]


def reserve_ports() -> tuple[int, socket.socket]:
    """Reserves the ports of a cluster. Returns the first client port, and a socket that holds the reservation while open."""
    for start in range(_FIRST, _END, _SPAN):
        for first in range(start, start + RAFT_OFFSET, NODES_MAX + 1):
            try:
                reservation = socket.create_server(("127.0.0.1", first + NODES_MAX))
            except OSError:
                continue
            if all(map(_is_free, _ports_of(first))):
                return first, reservation
            reservation.close()
    raise RuntimeError(f"no free ports from {_FIRST} to {_END}: set COUNTERFOIL_TEST_PORTS to another first port")


def _is_free(port: int) -> bool:
    try:
        socket.create_server(("127.0.0.1", port)).close()
    except OSError:
        return False
    return True


def _reserve_single_ports() -> Iterator[int]:
    while True:
        first, reservation = reserve_ports()
        # The descriptor stays open until the process exits.
        reservation.detach()
        yield from _ports_of(first)


_single_ports = _reserve_single_ports()


def free_port() -> int:
    """Reserves one port until this process exits."""
    return next(_single_ports)
