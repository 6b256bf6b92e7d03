"""This release writes maps and streams in the bytes of format 2, so the clients of 0.1.0 and 0.2.0 can go on beside it.

If a test here fails, the stored format has changed: see docs/internals/formats.md.
"""

import re
import struct
import sys

import fixture
import pytest

pytestmark = pytest.mark.tier("ci")

ANY = "*"

# What a pool has at some moments only, by the last letter of its key: idle workers, their signals, and the notes from their reports.
MOMENTARY = {("i", "i"), ("i", "s"), ("t", "Y")}

# The objects that `write.py` creates only from 0.4.0 on.
NEWER_OBJECTS = {"session", "visit", "workflows", "spread"}

# Those from 0.5.0 on.
NEWEST_OBJECTS = {"declared", "metered"}


def numbers(layout, text):
    """The numbers at the front of a value, and the rest. Times and random ids differ between runs."""
    data = text.encode("latin-1")
    front = [ANY if number >= 2**32 else number for number in struct.unpack_from(f">{layout}", data)]
    return [*front, text[struct.calcsize(f">{layout}") :]]


def plain(text):
    """Text without its times and random ids."""
    return re.sub(r"[0-9a-f]{16}|\d{13}", ANY, text)


def event(text):
    *writer_and_call, rest = numbers("QQ", text)
    return [*writer_and_call, plain(rest)]


def events(text):
    while text:
        length, text = numbers("I", text)
        yield length, event(text[:length])
        text = text[length:]


def change(text):
    """A batch of one change, with one effect."""
    *head, key_length, rest = numbers("QQQIIQQBHBI", text)
    key, effect = rest[:key_length], rest[key_length:]
    return [*head, key, numbers("IQ", effect) if chr(head[-1]) == "P" else effect]


def map_element(part, name, *values):
    if part == "log":
        return [plain(name), values[0], change(values[1])]
    if name == "":
        return numbers("QQQQII", values[0])
    return [name, values[0] if name[0] == "\xff" else numbers("QQ", values[0])]


def stream_element(part, name, *values):
    if part == "log":
        return [plain(name), numbers("BQQQQI", values[0]), list(events(values[1]))]
    if part == "z":
        return [plain(name), values[0][:2], event(values[0][2:])]
    if part == "b":
        return numbers("QQQ", name)
    if part == "i" and name == "":
        return numbers("Q" * 11, values[0])
    if part == "i" and name == "\x01":
        return numbers("QQ", values[0])
    return [name, *values]


def group_element(_part, name, value):
    if name[0] == "l":
        *_, waiting, _ = numbers("QQQI", value)
        return [name, numbers("QQQI" + "QIQ" * waiting, value)]
    if name[0] == "m":
        return [plain(name), numbers("QHHIQQIQ", value)]
    return [name, plain(value)]


def layout(keys, kind):
    """The keys of one kind with their types and their contents, without what differs between runs.

    The saved data of format 2 has no stream `controls`.
    """
    element = {
        "m": map_element,
        "s": stream_element,
        "g": group_element,
        "p": lambda _, *pair: plain(pair[1]),
    }[kind]
    return {
        key: (type_, sorted(repr(element(key.rsplit(":")[-1], *each)) for each in elements))
        for key, (type_, elements) in keys.items()
        if key.split(":")[2] == kind and "{notes}" not in key and ":controls:" not in key
    }


def letter_of(key, type_, element):
    """The kind of an element of a pool."""
    return element[0][0] if type_ == "hash" else key.endswith(":i") and element[1][0]


def pool_layout(keys):
    """The keys of a pool, with the kinds of their elements. The bytes of those are in pool-records-3.txt."""
    found = {
        (key, type_, letter_of(key, type_, element))
        for key, (type_, elements) in keys.items()
        for element in elements
        if key.split(":")[2] == "w"
    }
    return {(key, type_, letter) for key, type_, letter in found if (key[-1], letter) not in MOMENTARY}


def without_history(keys: fixture.Keys) -> fixture.Keys:
    """Without the optional fields by which a lost history is noticed: earlier releases skip them."""
    return {
        key: (
            type_,
            [each for each in elements if type_ != "hash" or each[0] not in ("\xff\0\0\0\0run", "#")],
        )
        for key, (type_, elements) in keys.items()
    }


def of_objects(keys):
    """Without the key of the alarms, which belongs to no object. Releases before 0.4.0 never read it."""
    return {key: value for key, value in without_history(keys).items() if key != "ponos:alarms{all}"}


@pytest.fixture(scope="module")
def all_written():
    return of_objects(fixture.written_by(sys.executable))


def without(objects, keys):
    return {key: value for key, value in keys.items() if objects.isdisjoint(key.split(":"))}


@pytest.fixture(scope="module")
def written(all_written):
    return without(NEWER_OBJECTS | NEWEST_OBJECTS, all_written)


@pytest.mark.parametrize("kind", ["m", "s", "g", "p"], ids=["maps", "streams", "groups", "consumers"])
def test_the_bytes_are_those_of_format_2(written, kind):
    saved = layout(fixture.load(2), kind)
    assert saved
    assert layout(written, kind) == saved


def test_a_pool_has_the_keys_of_format_3(written):
    saved = pool_layout(without_history(fixture.load("0.2.0")))
    shared = pool_layout({key: value for key, value in written.items() if ":durable" not in key})
    assert shared >= saved
    # Letters that 0.2.0 ignores: the copy of the history, retention, own ids, and the archive.
    assert {letter for _, _, letter in shared - saved} == set("=gGNIJ")


def test_a_pool_with_durable_functions_has_the_keys_of_format_4(written):
    saved = pool_layout(without_history(fixture.load("0.3.0")))
    assert pool_layout(written) >= saved
    # Letters that 0.3.0 ignores: the archive, and failing steps.
    assert {letter for _, _, letter in pool_layout(written) - saved} == set("IJE")


def test_parts_and_workflows_have_the_keys_of_0_4_0(all_written):
    saved = of_objects(fixture.load("0.4.0"))
    shared = without(NEWEST_OBJECTS, all_written)
    assert shared.keys() == saved.keys()
    assert pool_layout(shared) == pool_layout(saved)


def test_declared_workflows_and_budgets_have_the_keys_of_0_5_0(all_written):
    saved = of_objects(fixture.load("0.5.0"))
    assert all_written.keys() == saved.keys()
    assert pool_layout(all_written) == pool_layout(saved)
