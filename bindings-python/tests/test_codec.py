"""Codecs: what they write, what they refuse, and that an unchanged value is decoded once."""

import gc
import sys
from dataclasses import dataclass, field

import msgspec
import ponos
import pydantic
import pytest


class Counting:
    """A codec that counts."""

    name = "counting"

    def __init__(self):
        self.decoded = 0

    def encode(self, value):
        return str(value).encode()

    def decode(self, data):
        self.decoded += 1
        return int(data)


def test_json_is_written_as_other_languages_write_it():
    assert (
        ponos.json.encode({"a": [1, 2.5, True, None, "é☃\n"]}) == '{"a":[1,2.5,true,null,"é☃\\n"]}'.encode()
    )
    assert ponos.json.decode(b' {"a": 1} ') == {"a": 1}


@pytest.mark.parametrize("value", [float("nan"), float("inf"), [-float("inf")], "\ud800"])
def test_json_refuses_what_is_no_json(value):
    with pytest.raises(ponos.InvalidError, match="json"):
        ponos.json.encode(value)


@pytest.mark.parametrize("data", [b"NaN", b"[-Infinity]", b"{", b"\xff"])
def test_json_refuses_bytes_that_are_none(data):
    with pytest.raises(ponos.InvalidError, match="json"):
        ponos.json.decode(data)


def test_a_value_of_another_type_is_a_type_error(run, url):
    async def story():
        async with ponos.open(url) as client:
            raw, text = await client.map("raw"), await client.map("text", codec=ponos.text)
            jsons = await client.map("json", codec=ponos.json)
            with pytest.raises(TypeError, match="bytes"):
                await raw.set("k", "text")
            with pytest.raises(TypeError, match="str"):
                await text.set("k", 7)
            with pytest.raises(TypeError, match="set"):
                await jsons.set("k", {1})
            with pytest.raises(TypeError):
                await raw.set(7, b"")
            with pytest.raises(TypeError, match="list, not str"):
                await text.list_append("k", "abc")
            with pytest.raises(TypeError, match="a codec is"):
                await client.map("m", codec=str)
            await raw.set("k", bytearray(b"fine"))
            assert raw["k"] == b"fine"
            assert len(raw) == 1

    run(story())


def test_a_map_has_one_codec(run, url):
    async def story():
        async with ponos.open(url) as client, ponos.open(url) as other:
            await (await client.map("m", codec=ponos.json)).set("k", 1)
            with pytest.raises(ponos.InvalidError, match="codec"):
                await other.map("m", codec=ponos.text)

    run(story())


def test_an_unchanged_value_is_decoded_once(run, url):
    async def story():
        codec = Counting()
        async with ponos.open(url) as client:
            m = await client.map("m", codec=codec)
            await m.set("a", 1000)
            assert [m["a"], m.get("a"), m.snapshot()["a"]] == [1000] * 3
            assert m["a"] is m["a"]
            assert codec.decoded == 1
            await m.set("b", 2)
            assert m["a"] == 1000
            assert codec.decoded == 1
            await m.set("a", 1000)
            assert m["a"] == 1000
            assert codec.decoded == 2
            await m.list_append("l", [1, 2])
            assert m["l"] == m["l"] == [1, 2]
            assert codec.decoded == 4

    run(story())


@pytest.mark.tier("ci")
def test_what_was_decoded_is_not_kept_for_ever(run, url):
    async def story():
        class Value:
            pass

        class Objects:
            name = "objects"

            def encode(self, value):
                return b"x"

            def decode(self, data):
                return Value()

        async with ponos.open(url) as client:
            m = await client.map("m", codec=Objects())
            for number in range(4000):
                key = f"k{number}"
                await m.set(key, None)
                assert isinstance(m[key], Value)
                await m.delete(key)
            gc.collect()
            assert sum(isinstance(each, Value) for each in gc.get_objects()) < 1100
            await m.set("k", None)
            value = m["k"]
            references = sys.getrefcount(value)
            for _ in range(100):
                m["k"]
            assert sys.getrefcount(value) == references

    run(story())


def test_an_error_of_a_codec_is_told_as_invalid_and_changes_nothing(run, url):
    class Broken(Counting):
        def encode(self, value):
            raise ZeroDivisionError

        def decode(self, data):
            raise LookupError("no")

    async def story():
        async with ponos.open(url) as client, ponos.open(url) as other:
            bad = await client.map("m", codec=Broken())
            good = await other.map("m", codec=Counting())
            with pytest.raises(ponos.InvalidError, match="cannot write the value: ZeroDivisionError") as why:
                await bad.set("k", 1)
            assert isinstance(why.value.__cause__, ZeroDivisionError)
            assert len(bad) == 0
            await good.set("k", 1)
            await bad.sync()
            with pytest.raises(
                ponos.InvalidError, match="'counting' cannot read the value: LookupError"
            ) as why:
                bad["k"]
            assert isinstance(why.value.__cause__, LookupError)
            assert "k" in bad
            written = await bad.delete("k")
            assert written.changed
            with pytest.raises(ponos.InvalidError):
                _ = written.previous

    run(story())


class Bytes:
    """Writes what it is told to under the name of another codec, as a program in another language may."""

    def __init__(self, name):
        self.name = name

    def encode(self, value):
        return value

    def decode(self, data):
        return data


# Python nests until its stack is full, which takes about 50,000 levels.
TOO_DEEP = 150_000


@pytest.mark.parametrize(
    "bad",
    [b"[" * TOO_DEEP + b"]" * TOO_DEEP, b'{"a":' * TOO_DEEP + b"1" + b"}" * TOO_DEEP, b"{"],
    ids=["deep lists", "deep objects", "cut off"],
)
def test_what_cannot_be_read_is_told_there_and_all_else_goes_on(run, url, bad):
    async def story():
        async with ponos.open(url) as client, ponos.open(url) as other:
            there, out = (
                await other.map("m", codec=Bytes("json")),
                await other.stream("s", codec=Bytes("json")),
            )
            m, s = await client.map("m", codec=ponos.json), await client.stream("s", codec=ponos.json)
            async with m.watch() as changes, s.reader() as reader, s.sink("g", max_deliver=2) as sink:
                for value in (bad, b"1"):
                    await there.set("k", value)
                    await out.publish("t", value)
                await m.sync()
                assert m["k"] == 1
                await there.set("k", bad)
                await m.sync()
                reads = [
                    lambda: m["k"],
                    lambda: m.get("k"),
                    lambda: dict(m.items()),
                    lambda: list(m.values()),
                ]
                reads += [lambda: m.prefix("k"), lambda: m.range(), lambda: m.entry("k").value]
                reads += [lambda: m.snapshot()["k"]]
                for read in reads:
                    with pytest.raises(ponos.InvalidError):
                        read()
                assert "k" in m
                assert (await anext(changes)).kind == "synced"
                for feed in (changes, reader, sink):
                    first, second = await anext(feed), await anext(feed)
                    with pytest.raises(ponos.InvalidError):
                        _ = first.value
                    assert second.value == 1
                    assert "InvalidError" in repr(first)
                    if feed is sink:
                        await first.nack()
                        await second.ack()
                        await (await anext(sink)).term("no json")

    run(story())


def test_what_is_too_deep_is_not_written(run, url):
    async def story():
        deep = 1
        for _ in range(TOO_DEEP):
            deep = [deep]
        async with ponos.open(url) as client:
            m, s = await client.map("m", codec=ponos.json), await client.stream("s", codec=ponos.json)
            writes = [
                lambda: m.set("k", deep),
                lambda: m.set("k", 1, if_value=deep),
                lambda: s.publish("t", deep),
            ]
            writes += [
                lambda: m.list_append("k", [deep]),
                lambda: s.publish_batch([ponos.Message("t", deep)]),
            ]
            for write in writes:
                with pytest.raises(ponos.InvalidError):
                    await write()
            # As an argument that no codec reads.
            with pytest.raises(TypeError):
                m.get(deep)
            with pytest.raises(TypeError):
                await m.set("k", 1, ttl=deep)
            assert len(m) == 0

    run(story())


def test_what_is_read_is_the_readers_own(run, url):
    class Tuples(Bytes):
        def decode(self, data):
            return ([1], {"a": [1]})

    async def story():
        async with ponos.open(url) as client:
            m = await client.map("m", codec=ponos.json, ordered=True)
            cart = {"items": [1, {"n": [2]}], "name": "x", "none": None}
            await m.set("cart", cart)
            await m.set_add("set", [{"a": 1}])
            await m.list_append("list", [{"a": [1]}])
            before = m.snapshot()
            reads = [lambda of: of["cart"], lambda of: of.get("cart"), lambda of: dict(of.items())["cart"]]
            reads += [lambda of: of.prefix("cart")[0][1], lambda of: of.range("c", "d")[0][1]]
            reads += [
                lambda of: of.entry("cart").value,
                lambda of: next(v for v in of.values() if "name" in v),
            ]
            for of in (m, before, m.snapshot()):
                for read in reads * 2:
                    mine = read(of)
                    assert mine == cart
                    mine["items"][1]["n"].append("POISON")
                    mine["items"].append("POISON")
                    mine["POISON"] = 1
                for _ in range(2):
                    of["list"][0]["a"].append("POISON")
                    of["list"].append("POISON")
                    of["set"][0]["a"] = "POISON"
                    of.items_of("list")[0]["a"].append("POISON")
                assert (of["list"], of["set"]) == ([{"a": [1]}], [{"a": 1}])
            with m.watch(from_="snapshot") as one, m.watch(from_="snapshot") as other:
                (await anext(one)).value["items"].append("POISON")
                assert (await anext(other)).value == (await m.get_latest("cart")).value == cart
            tuples = await client.map("tuples", codec=Tuples("tuples"))
            await tuples.set("k", b"")
            tuples["k"][0].append("POISON")
            tuples["k"][1]["a"].append("POISON")
            assert tuples["k"] == ([1], {"a": [1]})

    run(story())


def test_a_codec_that_reads_the_map_again_is_no_deadlock(run, url):
    async def story():
        class Nosy(Counting):
            def decode(self, data):
                return (int(data), len(m), "k" in m)

        async with ponos.open(url) as client:
            m = await client.map("m", codec=Nosy())
            await m.set("k", 3)
            assert m["k"] == (3, 1, True)

    run(story())


@dataclass
class Item:
    name: str
    price: float = 1.0


@dataclass
class Order:
    id: int
    items: list[Item]
    first: Item | None = None
    by_name: dict[str, Item] = field(default_factory=dict)


class Model(pydantic.BaseModel):
    id: int
    items: list[str]


class Struct(msgspec.Struct):
    id: int
    items: list[str]


@pytest.mark.parametrize(
    "value",
    [
        Order(7, [Item("pen"), Item("ink", 2.5)], Item("pen"), by_name={"pen": Item("pen")}),
        Model(id=7, items=["pen"]),
        Struct(7, ["pen"]),
    ],
)
def test_values_of_a_class_are_json_for_everyone_else(run, value):
    async def main():
        async with ponos.open("memory://classes") as client, ponos.open("memory://classes") as other:
            name = type(value).__name__
            orders = await client.map(name, codec=ponos.json(type(value)))
            await orders.set("7", value)
            assert orders["7"] == value
            plain = await other.map(name, codec=ponos.json)
            assert plain["7"]["id"] == 7
            with pytest.raises(TypeError, match=f"the values here are {name}, not dict"):
                await orders.set("8", {"id": 8})
            # What another version of the program has written: a field more, and one that is missing.
            await plain.set("more", plain["7"] | {"new": 1})
            await plain.set("less", {"id": 1})
            await orders.sync()
            assert orders["more"] == value
            with pytest.raises(ponos.InvalidError, match="cannot read"):
                orders["less"]

    run(main())


def test_only_classes_with_fields_can_be_json():
    with pytest.raises(TypeError, match="takes a dataclass, a pydantic model or a msgspec struct"):
        ponos.json(int)
