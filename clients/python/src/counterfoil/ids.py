"""Command ids: 16-byte idempotency keys that the client chooses and the ledger uses to detect duplicates."""

from __future__ import annotations

import os
import threading
import time

# UUIDv7 (RFC 9562, section 5.7): a 48-bit millisecond timestamp, then custom bits around the version and variant.
_VERSION, _VARIANT = 7 << 76, 2 << 62
_COUNTER_BITS, _RANDOM_BITS = 42, 32
_COUNTER_MAX = (1 << _COUNTER_BITS) - 1

_lock = threading.Lock()
_last_ms = 0
_counter = 0


def _reset_lock() -> None:
    """Replaces the lock in a forked child, where the thread that may hold it does not exist."""
    global _lock
    _lock = threading.Lock()


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_reset_lock)


def new_id() -> bytes:
    """Returns a unique UUIDv7 that is greater than every id that this process has generated.

    Time-ordered ids are the cheapest for the nodes to index. A counter sits between the timestamp and 32 random bits. It starts
    at a random value each millisecond, and keeps ids increasing within a millisecond and when the clock is set back.
    """
    global _last_ms, _counter
    entropy = int.from_bytes(os.urandom(9), "big")
    now = time.time_ns() // 1_000_000
    with _lock:
        if now > _last_ms:
            # Start in the lower half of the counter's range, to leave room for increments.
            _last_ms, _counter = now, (entropy >> _RANDOM_BITS) & (_COUNTER_MAX >> 1)
        elif _counter == _COUNTER_MAX:
            _last_ms, _counter = _last_ms + 1, 0
        else:
            _counter += 1
        ms, counter = _last_ms, _counter
    # 12 counter bits fit between the version and the variant; the other 30 follow the variant.
    high, low = counter >> 30, counter & ((1 << 30) - 1)
    value = ms << 80 | _VERSION | high << 64 | _VARIANT | low << _RANDOM_BITS | entropy & ((1 << _RANDOM_BITS) - 1)
    return value.to_bytes(16, "big")
