"""Shared by the programs: options, payloads, files, and the printing of figures. See README.md."""

import argparse
import json
import tempfile
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import Any

CALLERS = (1, 64)

#: The temporary folder of many systems is in memory, where a flush costs nothing.
ON_DISK = Path(__file__).resolve().parents[2] / "target"


def parser(parts: list[str]) -> argparse.ArgumentParser:
    """The options that both programs have."""
    options = argparse.ArgumentParser()
    options.add_argument("--parts", nargs="+", choices=parts, default=parts, help="what is measured")
    options.add_argument("--seconds", type=float, default=3.0, help="how long a timed measurement takes")
    options.add_argument("--tasks", type=int, default=20_000, help="how many tasks of a backlog are run")
    options.add_argument("--folder", type=Path, default=ON_DISK, help="a folder on the disk to measure")
    return options


def mail(number: int) -> dict[str, Any]:
    """A payload of about 200 bytes as JSON."""
    return {
        "to": f"customer-{number}@example.com",
        "template": "order-shipped",
        "locale": "en-GB",
        "order": 7_000_000 + number,
        "tracking": f"https://parcels.example.com/track/{number * 2_654_435_761 % 2**48:012x}",
        "items": ["pen", "ink", "notebook"],
        "total": 42.5,
    }


@contextmanager
def new_file(folder: Path) -> Iterator[Path]:
    """The path of a database that is deleted afterwards, with the files beside it."""
    folder.mkdir(parents=True, exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="bench-sqlite-", dir=folder) as own:
        yield Path(own).resolve() / "bench.db"


def say(bench: str, params: dict[str, int], **figures: float) -> None:
    print(json.dumps({"bench": bench, "params": params, **figures}), flush=True)


def percentiles(seconds: list[float]) -> dict[str, float]:
    ordered = sorted(seconds)
    return {f"p{share}_us": ordered[len(ordered) * share // 100] * 1e6 for share in (50, 99)}
