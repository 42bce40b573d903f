"""The shipped dictionary is a subset of FIX 4.4, except for the deviations that are listed here."""

from xml.etree import ElementTree

import pytest

from engine import DICTIONARY

LATER_FIELDS = {"MinPriceIncrement", "MaxTradeVol", "AggressorSide", "SelfMatchPreventionInstruction", "MMProtectionReset"}
LATER_VALUES = {("TimeInForce", "B")}
# FIX 4.4 declares a character but defines the value 99.
CHANGED_TYPES = {"MassCancelRejectReason"}
ADDED_TO_MESSAGES = {("q", "Account"), ("i", "ExecInst")}
# OrderID can identify the order instead.
MADE_OPTIONAL = {("F", "OrigClOrdID"), ("G", "OrigClOrdID"), ("H", "ClOrdID")}


class Dictionary:
    def __init__(self, path):
        root = ElementTree.parse(path).getroot()
        self.fields = {field.get("name"): field for field in root.find("fields")}
        self.components = {component.get("name"): component for component in root.find("components")}
        self.messages = {message.get("msgtype"): message for message in root.find("messages")}
        # Maps a message type, followed by the names of any groups, to the members and whether each is required.
        self.layouts = {}
        for name, element in (self.messages | {part: root.find(part) for part in ("header", "trailer")}).items():
            self.expand((name,), element, True)

    def expand(self, path, element, is_required):
        layout = self.layouts.setdefault(path, {})
        for member in element:
            name, required = member.get("name"), is_required and member.get("required") == "Y"
            if member.tag == "component":
                self.expand(path, self.components[name], required)
            else:
                assert name not in layout
                layout[name] = required
            if member.tag == "group":
                self.expand((*path, name), member, True)


@pytest.fixture(scope="module")
def ours():
    return Dictionary(DICTIONARY)


@pytest.fixture(scope="module")
def standard(pytestconfig):
    return Dictionary(pytestconfig.getoption("standard"))


def test_exactly_the_fields_in_use_are_defined(ours):
    assert {name for layout in ours.layouts.values() for name in layout} == set(ours.fields)


def test_fields_have_the_standard_tags_types_and_values(ours, standard):
    assert ours.fields.keys() - standard.fields.keys() == LATER_FIELDS
    pairs = [(name, field, standard.fields[name]) for name, field in ours.fields.items() if name not in LATER_FIELDS]
    assert [name for name, field, other in pairs if field.get("number") != other.get("number")] == []
    assert {name for name, field, other in pairs if field.get("type") != other.get("type")} == CHANGED_TYPES
    values = {(name, value.get("enum")) for name, field, _ in pairs for value in field}
    assert values - {(name, value.get("enum")) for name, _, other in pairs for value in other} == LATER_VALUES


def test_messages_have_the_standard_layout(ours, standard):
    for msg_type, message in ours.messages.items():
        assert message.attrib == standard.messages[msg_type].attrib
    added, optional = set(), set()
    for path, layout in ours.layouts.items():
        other = standard.layouts[path]
        added |= {(*path, name) for name in layout.keys() - other.keys() - LATER_FIELDS}
        optional |= {(*path, name) for name, required in other.items() if required and not layout.get(name)}
        if len(path) > 1:
            assert next(iter(layout)) == next(iter(other)), f"the delimiter of {path}"
            assert [name for name in layout if name in other] == [name for name in other if name in layout]
    assert (added, optional) == (ADDED_TO_MESSAGES, MADE_OPTIONAL)
