"""An event loop on a background thread, shared by all blocking clients in the process."""

from __future__ import annotations

import asyncio
import os
import selectors
import sys
import threading
from collections.abc import AsyncIterator, Coroutine, Iterator
from typing import Any, TypeVar

from . import fork

T = TypeVar("T")

_lock = threading.Lock()
_loop: asyncio.AbstractEventLoop | None = None
_pid = 0


def _new_loop() -> asyncio.AbstractEventLoop:
    # A forked child would share an epoll instance, and remove the parent's registrations from it when it exits.
    return (
        asyncio.SelectorEventLoop(selectors.PollSelector()) if hasattr(selectors, "PollSelector") else asyncio.new_event_loop()
    )


def loop() -> asyncio.AbstractEventLoop:
    """Returns the loop, starting it on first use. It runs until the process exits."""
    global _loop, _pid
    fork.check()
    with _lock:
        # Threads do not survive a fork, so a child process needs a new loop.
        if _loop is None or _pid != os.getpid():
            _loop, _pid = _new_loop(), os.getpid()
            threading.Thread(target=_loop.run_forever, name="counterfoil", daemon=True).start()
        return _loop


def run(work: Coroutine[Any, Any, T]) -> T:
    """Runs a coroutine on the loop and waits for its result. Interrupting the wait (Ctrl-C) cancels the coroutine."""
    if fork.is_child():
        # Avoid a warning about a coroutine that was never awaited.
        work.close()
    future = asyncio.run_coroutine_threadsafe(work, loop())
    try:
        return future.result()
    finally:
        future.cancel()


def iterate(items: AsyncIterator[T]) -> Iterator[T]:
    """Adapts an async iterator that runs on the loop to a blocking iterator."""

    async def next_item() -> tuple[T, ...]:
        async for item in items:
            return (item,)
        return ()

    async def close() -> None:
        if hasattr(items, "aclose"):
            await items.aclose()

    try:
        while found := run(next_item()):
            yield found[0]
    finally:
        # During interpreter shutdown the loop's thread has stopped, so waiting for it would hang.
        if not sys.is_finalizing() and not fork.is_child():
            run(close())
