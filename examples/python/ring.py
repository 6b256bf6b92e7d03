"""Departures on a ring: four peers, in any languages, keep the flights of the file without a server. Each writes a quarter
of them, once, and says which was acknowledged last. One that was killed is started again behind that flight, so nobody
repeats a write that the ring has lost. At the end each peer counts the flights of every airport, and compares with the file.

A rate limiter paces all peers together. A command with state counts the long delays of each airport, and each new count is published.
Every peer keeps a board of them from its subscription, and that has to agree with the file too.

    ring.py --peer 0|1|2|3 [--after FLIGHT] [--data DIR] [--disk DIR]
"""

import argparse
import asyncio
import csv
import sys
from collections import Counter
from pathlib import Path
from typing import Any

import ponos

PEERS = [f"127.0.0.1:{port}" for port in (7411, 7412, 7413, 7414)]
# Flights a second, of all peers together: so there is time to kill peers while flights are written.
RATE, BURST = 1_200, 20
# Minutes from which a delay is counted.
LONG_DELAY = 60


def count_delay(command: ponos.Command[Any]) -> Any:
    """Counts a flight for its airport. A restarted peer repeats its last call, so the state has the last flight of each peer."""
    state = command.state or {"count": 0, "last": [0] * len(PEERS)}
    flight, peer = command.payload, command.payload % len(PEERS)
    if flight > state["last"][peer]:
        state["count"] += 1
        state["last"][peer] = flight
        command.keep(state)
    return state["count"]


async def stored(delays: ponos.Store[Any]) -> Counter[str]:
    return Counter({entry.key: entry.value["count"] async for entry in delays})


async def follow(news: ponos.PubSub[Any], delays: ponos.Store[Any], wanted: Counter[str]) -> None:
    """Keeps a board of the delays until it is as wanted. It reads the store at the start, and after each gap."""
    async with news.subscribe("delays.*") as events:
        board = await stored(delays)
        while board != wanted:
            match await anext(events):
                case ponos.TopicMessage(topic, count):
                    airport = topic.removeprefix("delays.")
                    board[airport] = max(board[airport], count)  # publishers overtake each other
                case ponos.TopicGap():
                    board = await stored(delays)


async def run(number: int, after: int, disk: Path | None, rows: list[tuple[str, int]]) -> None:
    """Writes the flights of this peer, and compares the ring with the file."""
    url = f"ring://{PEERS[number]}/departures?peers={','.join(PEERS)}"
    async with ponos.join_ring(url, data_dir=disk) as ring:
        delays = await ring.store("delays", codec=ponos.json)
        await delays.define({"count": count_delay})
        while not (await ring.status()).ready:
            await asyncio.sleep(0.02)
        print("a peer joins", flush=True)
        flights = await ring.store("flights", codec=ponos.text)
        done = await ring.store("done", codec=ponos.text)
        pace = await ring.limiter("pace", RATE, per=1, burst=BURST)
        news = await ring.pubsub("news", codec=ponos.json)
        wanted = Counter(origin for origin, delay in rows if delay >= LONG_DELAY)
        board = asyncio.create_task(follow(news, delays, wanted))
        for flight, (origin, delay) in enumerate(rows, start=1):
            if flight > after and flight % len(PEERS) == number:
                if flight // len(PEERS) % BURST == 0:  # one call pays for a burst of flights
                    await pace.wait("flights", cost=BURST)
                await flights.set(str(flight), origin)
                if delay >= LONG_DELAY:
                    await news.publish(f"delays.{origin}", await delays.apply("count", origin, flight))
                print(f"wrote {flight}", flush=True)
        await board
        await done.set(str(number), "yes")
        while await done.count() < len(PEERS):
            await asyncio.sleep(0.1)  # another peer still writes
        totals = Counter([entry.value async for entry in flights])
        counted = await stored(delays)
        await ring.leave()
    found = f"{totals.total()} flights from {len(totals)} airports, {counted.total()} long delays"
    if totals != Counter(origin for origin, _ in rows) or counted != wanted:
        sys.exit(f"Wrong: the totals differ from the file; the ring has {found}")
    print(f"Exact: {found}")


parser = argparse.ArgumentParser()
parser.add_argument("--peer", type=int, choices=range(len(PEERS)), required=True)
parser.add_argument("--after", type=int, default=0)
parser.add_argument("--data", type=Path, default=Path("examples/data"))
parser.add_argument("--disk", type=Path, help="where this peer keeps its keys")
arguments = parser.parse_args()
with open(arguments.data / "flights-2001q1.csv", newline="") as file:
    rows = [(row["origin"], int(row["delay_min"])) for row in csv.DictReader(file)]
asyncio.run(run(arguments.peer, arguments.after, arguments.disk, rows))
