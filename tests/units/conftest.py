"""Fixtures: one run for each seed, on a single node, which all tests share."""

from collections.abc import Iterator
from pathlib import Path

import pytest

from runs import Run, start_run


def pytest_addoption(parser: pytest.Parser) -> None:
    parser.addoption("--binary", type=Path, required=True, help="the counterfoil executable")
    parser.addoption("--seed", type=int, default=1, help="the seed of the first run")
    parser.addoption("--seeds", type=int, default=1, help="the number of runs")
    parser.addoption("--steps", type=int, default=300, help="the minimum number of commands in a run")
    parser.addoption("--level-3-binary", type=Path, help="the executable of release 86b1b5a, which enables test_level_3.py")


def pytest_ignore_collect(collection_path: Path, config: pytest.Config) -> bool | None:
    return True if collection_path.name == "test_level_3.py" and not config.getoption("level_3_binary") else None


def pytest_generate_tests(metafunc: pytest.Metafunc) -> None:
    if "seed" in metafunc.fixturenames:
        first = metafunc.config.getoption("seed")
        metafunc.parametrize("seed", range(first, first + metafunc.config.getoption("seeds")), scope="session")


@pytest.fixture(scope="session")
def run(seed: int, pytestconfig: pytest.Config, tmp_path_factory: pytest.TempPathFactory) -> Iterator[Run]:
    directory = tmp_path_factory.mktemp(f"seed-{seed}-")
    with start_run(pytestconfig.getoption("binary"), directory, seed, pytestconfig.getoption("steps")) as run:
        yield run
