"""Translates the client's exceptions into CCXT's."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager

import ccxt
from grpc import StatusCode

from ..errors import CommandRejected, CounterfoilError, NoAnswer, RequestRefused
from ..messages import Rejection

# Any other rejection is an InvalidOrder.
_BY_REJECTION = {
    Rejection.ID_REUSED: ccxt.DuplicateOrderId,
    Rejection.NOT_ALLOWED: ccxt.PermissionDenied,
    Rejection.ACCOUNT_FROZEN: ccxt.AccountSuspended,
    Rejection.ACCOUNT_CLOSED: ccxt.AccountSuspended,
    Rejection.INSUFFICIENT_AVAILABLE: ccxt.InsufficientFunds,
    Rejection.MARKET_HALTED: ccxt.MarketClosed,
    Rejection.MARKET_CLOSED: ccxt.MarketClosed,
    Rejection.POST_ONLY_WOULD_TRADE: ccxt.OrderImmediatelyFillable,
    Rejection.NOT_FILLABLE: ccxt.OrderNotFillable,
    Rejection.UNKNOWN_ORDER: ccxt.OrderNotFound,
    Rejection.ORDER_NOT_OPEN: ccxt.OrderNotFound,
}
_BY_STATUS = {
    StatusCode.UNAUTHENTICATED: ccxt.AuthenticationError,
    StatusCode.PERMISSION_DENIED: ccxt.PermissionDenied,
    StatusCode.INVALID_ARGUMENT: ccxt.BadRequest,
}


@contextmanager
def translated(not_found: type[Exception] = ccxt.BadRequest) -> Iterator[None]:
    """Raises CCXT's exception for an error of the client. `not_found` is the exception for the status NOT_FOUND."""
    try:
        yield
    except CommandRejected as error:
        raise _BY_REJECTION.get(error.rejection, ccxt.InvalidOrder)(f"counterfoil {error}") from error
    except RequestRefused as error:
        kind = not_found if error.status is StatusCode.NOT_FOUND else _BY_STATUS.get(error.status, ccxt.ExchangeError)
        raise kind(f"counterfoil {error}") from error
    except NoAnswer as error:
        raise ccxt.RequestTimeout(f"counterfoil {error}") from error
    except CounterfoilError as error:
        raise ccxt.ExchangeError(f"counterfoil {error}") from error
    except ValueError as error:
        raise ccxt.BadRequest(f"counterfoil {error}") from error
