"""Every unit keeps its lot, expiry, block and value through every movement and every undo."""


def test_the_checker_finds_no_fault(run):
    first_of_rule = {}
    for fault in run.checker.findings.faults:
        first_of_rule.setdefault(fault.rule, f"sequence {fault.sequence} breaks the rule '{fault.rule}': {fault.detail}")
    assert not first_of_rule, "\n".join([*first_of_rule.values(), f"{run.transcript} has the commands and events"])


def test_every_kind_of_command_and_undo_moved_units(run):
    assert run.checker.missing_cases() == set()
