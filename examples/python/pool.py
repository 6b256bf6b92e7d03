"""Flights through a worker pool: a task counts the late flights of one airport in one month.

The airport is the key, so its months run in order. Its state is the tenant, so large states do not hold small ones up.
One task fails and is retried. At the end the results are compared with the file.

    pool.py URL DATA_DIR
"""

import asyncio
import csv
import sys
from collections import Counter, defaultdict
from pathlib import Path
from typing import Any

import ponos

# Minutes from which a flight counts as late.
LATE = 15


def rows(path: Path) -> list[dict[str, str]]:
    with open(path, newline="") as file:
        return list(csv.DictReader(file))


async def count(job: ponos.Job[Any]) -> dict[str, int]:
    report = job.payload
    if (report["airport"], report["month"], job.attempt) == ("ORD", "2001-02", 1):
        raise OSError("snow in Chicago")
    return {"flights": len(report["delays"]), "late": sum(delay >= LATE for delay in report["delays"])}


async def main(url: str, folder: Path) -> None:
    flights = rows(folder / "flights-2001q1.csv")
    states = {row["iata"]: row["state"] for row in rows(folder / "airports.csv")}
    reports = defaultdict[tuple[str, str], list[int]](list)  # in the order of the file, which is by time
    for flight in flights:
        reports[flight["origin"], flight["scheduled_departure"][:7]].append(int(flight["delay_min"]))

    tasks, total = [], Counter[str]()
    async with ponos.open(url) as client:
        pool = await client.pool("flights", codec=ponos.json)
        async with pool.work({"count": count}, concurrency=8):  # on SQLite or Redis, in any process
            for (airport, month), delays in reports.items():
                report = {"airport": airport, "month": month, "delays": delays}
                task = await pool.enqueue(
                    "count", report, key=airport, tenant=states[airport], retries=3, retry_after=0.05
                )
                tasks.append(task)
            for task in tasks:
                total.update(await task.result())

    late = sum(int(flight["delay_min"]) >= LATE for flight in flights)
    if total != Counter(flights=len(flights), late=late):
        sys.exit(f"Wrong: the totals differ from the file: {total}")
    print(f"{len(tasks)} tasks counted {len(flights)} flights, {late} of them late, as in the file")


asyncio.run(main(sys.argv[1], Path(sys.argv[2])))
