"""Python client for Counterfoil, with leader discovery, safe retries and exact decimal amounts.

`Client` is blocking, and `AsyncClient` is for asyncio. `messages` defines the commands, responses and events. `v1` contains the
underlying protobuf messages.
"""

from . import messages
from .aio import AsyncClient, AsyncSession, AsyncStream
from .amounts import Amount
from .books import Book, OrderBook
from .client import Client, Session, Stream
from .commands import Command, chain
from .errors import (
    CommandRejected,
    CounterfoilError,
    NoAnswer,
    ProtocolBroken,
    RequestRefused,
    ResultsUndecodable,
    UsedAfterFork,
)
from .ids import new_id
from .nodes import DEFAULT_ENDPOINTS
from .options import Options, Tls

__all__ = [
    "DEFAULT_ENDPOINTS",
    "Amount",
    "AsyncClient",
    "AsyncSession",
    "AsyncStream",
    "Book",
    "Client",
    "Command",
    "CommandRejected",
    "CounterfoilError",
    "NoAnswer",
    "Options",
    "OrderBook",
    "ProtocolBroken",
    "RequestRefused",
    "ResultsUndecodable",
    "Session",
    "Stream",
    "Tls",
    "UsedAfterFork",
    "chain",
    "messages",
    "new_id",
]
