"""Exceptions can cross process boundaries."""

import pickle

import grpc
import pytest

from counterfoil import Command
from counterfoil.errors import CommandRejected, NoAnswer, Refusal, RequestRefused, ResultsUndecodable, UsedAfterFork
from counterfoil.messages import CommandResult, Rejection, Transfer

COMMANDS = [Command(Transfer(debit_account_id=1, credit_account_id=2, asset_id=1, amount="1.25"))]


@pytest.mark.parametrize(
    "error",
    [
        CommandRejected(CommandResult(rejection=Rejection.INSUFFICIENT_AVAILABLE)),
        RequestRefused(Refusal(grpc.StatusCode.INVALID_ARGUMENT, "is required", "MISSING", "amount"), COMMANDS),
        NoAnswer("no response", COMMANDS),
        ResultsUndecodable("no scale", COMMANDS),
        UsedAfterFork("forked"),
    ],
)
def test_an_exception_survives_pickling(error: Exception) -> None:
    copy = pickle.loads(pickle.dumps(error))
    assert (type(copy), str(copy), vars(copy)) == (type(error), str(error), vars(error))
