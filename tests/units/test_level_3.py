"""The checker finds the faults of release 86b1b5a."""

from checker import UNDOS
from runs import start_run


def test_the_checker_finds_the_faults_of_level_3(pytestconfig, tmp_path):
    with start_run(pytestconfig.getoption("level_3_binary"), tmp_path, seed=1, steps=1_000, is_level_3=True) as run:
        broken = {fault.rule for fault in run.checker.findings.faults}
    undos = {*UNDOS, "undone by-product"} - {"material return"}
    parts = {"a recovered part keeps its expiry", "a recovered part keeps its block"}
    prices = {"the stock takes its share of a price correction", "a price correction follows the value"}
    assert broken >= {f"{undo} takes its original's units" for undo in undos} | parts | prices
