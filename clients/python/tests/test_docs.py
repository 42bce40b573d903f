"""Runs the examples in docs/guides/python.md."""

from __future__ import annotations

import itertools
import re
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import pytest
from cluster import DevCluster

import counterfoil
from counterfoil import Client, messages
from counterfoil.nodes import DEFAULT_ENDPOINTS

PAGE = Path(__file__).resolve().parents[3] / "docs" / "guides" / "python.md"


class BriefClient(Client):
    """A client whose event stream ends after ten records."""

    def watch(self, **arguments: Any) -> Any:
        return itertools.islice(super().watch(**arguments), 10)


@pytest.fixture
def cluster(binary: str, tmp_path: Path) -> Iterator[DevCluster]:
    """Starts a separate cluster, because the examples depend on the last price, which other tests change."""
    with DevCluster(binary, tmp_path / "data") as cluster:
        yield cluster


def test_the_examples_run(cluster: DevCluster, capsys: pytest.CaptureFixture[str]) -> None:
    examples = re.findall(r"^```python\n(.*?)^```", PAGE.read_text(), re.MULTILINE | re.DOTALL)
    order = messages.NewOrder(account_id=1001, market_id=1, side=messages.Side.BUY, quantity=1, limit_price=1)
    with BriefClient(cluster.endpoints) as ledger:
        # Names that the examples use without defining them.
        names = {**vars(messages), **vars(counterfoil), "ledger": ledger, "orders": [order] * 3}
        names["journal"] = type("Journal", (), {"write": print})
        for example in examples:
            if "Tls(" not in example:
                exec(example.replace(DEFAULT_ENDPOINTS, cluster.endpoints), names)
                names["ledger"] = ledger
    output = capsys.readouterr().out
    assert "BUY 10 at 187.23\n" in output
    assert "(Decimal('31.80'),)\n2026-03-02 Table 4 31.80 USD\nUSD 31.80 31.80\n" in output


def test_the_examples_list_every_node() -> None:
    """A client does not fetch the cluster's members, so a copied example with one endpoint would not fail over."""
    lists = re.findall(r'Client\("([^"]+)"', PAGE.read_text())
    assert lists
    assert [endpoints for endpoints in lists if len(endpoints.split(",")) < 3] == []
