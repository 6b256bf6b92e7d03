"""Departures on a ring: four peers, in any languages, keep the flights of the file without a server. Each writes a quarter
of them, once, and says which was acknowledged last. One that was killed is started again behind that flight, so nobody
repeats a write that the ring has lost. At the end each peer counts the flights of every airport, and compares with the file.

    ring.py --peer 0|1|2|3 [--after FLIGHT] [--data DIR]
"""

import argparse
import asyncio
import csv
import sys
from collections import Counter
from pathlib import Path

import ponos

PEERS = [f"127.0.0.1:{port}" for port in (7411, 7412, 7413, 7414)]
# Seconds between two writes: so there is time to kill peers while flights are written.
PAUSE = 0.003


async def load(number: int, after: int, origins: list[str]) -> Counter[str]:
    """Writes the flights of this peer, and returns how many flights the ring has of each airport."""
    url = f"ring://{PEERS[number]}/departures?peers={','.join(PEERS)}"
    async with ponos.join_ring(url) as ring:
        while not (await ring.status()).ready:
            await asyncio.sleep(0.02)
        print("a peer joins", flush=True)
        flights = await ring.store("flights", codec=ponos.text)
        done = await ring.store("done", codec=ponos.text)
        for flight, origin in enumerate(origins, start=1):
            if flight > after and flight % len(PEERS) == number:
                await flights.set(str(flight), origin)
                print(f"wrote {flight}", flush=True)
                await asyncio.sleep(PAUSE)
        await done.set(str(number), "yes")
        while await done.count() < len(PEERS):
            await asyncio.sleep(0.1)  # another peer still writes
        totals = Counter([entry.value async for entry in flights])
        await ring.leave()
        return totals


parser = argparse.ArgumentParser()
parser.add_argument("--peer", type=int, choices=range(len(PEERS)), required=True)
parser.add_argument("--after", type=int, default=0)
parser.add_argument("--data", type=Path, default=Path("examples/data"))
arguments = parser.parse_args()
with open(arguments.data / "flights-2001q1.csv", newline="") as file:
    origins = [row["origin"] for row in csv.DictReader(file)]
totals = asyncio.run(load(arguments.peer, arguments.after, origins))
if totals != Counter(origins):
    sys.exit(
        f"Wrong: the totals differ from the file; the ring has {totals.total()} of {len(origins)} flights"
    )
print(f"Exact: {totals.total()} flights from {len(totals)} airports")
