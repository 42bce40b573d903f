"""Loads every ledger event into pandas data frames and sums the postings by account and asset.

    pip install pandas
    python events_to_pandas.py 127.0.0.1:7401

The columns hold decimals, so amounts stay exact. To add later events, resume with `next_sequence` and `timeline`.
"""

from __future__ import annotations

import sys

import pandas as pd

from counterfoil import Client
from counterfoil.messages import SettledTrade, Trade, TradeCancelled, TradeTerms
from counterfoil.times import from_nanoseconds


def main() -> None:
    postings = []
    # The trades that stand, by id. A correction cancels a trade and settles a new one.
    trades: dict[int, tuple[object, ...]] = {}
    with Client(sys.argv[1]) as ledger:
        assets = {asset.asset_id: asset.code for asset in ledger.list_assets()}
        newest = ledger.get_status().sequence
        records = ledger.watch(from_sequence=1)
        for record in records:
            time = from_nanoseconds(record.time)
            for event in record.events:
                for posting in event.postings:
                    postings.append((time, event.kind, posting.account_id, assets.get(posting.asset_id), posting.amount))
                match event.body:
                    case (Trade() as terms) | SettledTrade(terms=TradeTerms() as terms):
                        trades[event.sequence] = (time, terms.market_id, terms.price, terms.quantity)
                    case TradeCancelled(trade=SettledTrade(trade_id=trade_id)):
                        del trades[trade_id]
            if records.next_sequence > newest:
                break

    moved = pd.DataFrame(postings, columns=["time", "event", "account", "asset", "amount"])
    print(moved.pivot_table(index="account", columns="asset", values="amount", aggfunc="sum", fill_value=0))
    print(f"sum of each asset: {moved.groupby('asset')['amount'].sum().to_dict()}")
    print(pd.DataFrame(trades.values(), columns=["time", "market", "price", "quantity"]).tail())
    print(f"read {newest} events")


if __name__ == "__main__":
    main()
