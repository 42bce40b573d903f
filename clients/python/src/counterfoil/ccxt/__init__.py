"""An exchange class for CCXT's unified API. It requires the extra `counterfoil[ccxt]`."""

from .exchange import Counterfoil

__all__ = ["Counterfoil"]
