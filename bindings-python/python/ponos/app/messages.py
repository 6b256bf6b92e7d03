"""What a worker and its child process say to each other: tuples, each pickled behind its length.

| From | Message | Meaning |
|---|---|---|
| child | `"ready"` | its start hooks have run |
| worker | `"task", run, kind, id` | run this task; `run` counts the tasks of the child |
| child | `"call", number, run, pickled` | read or call a member of the job, or lend its room |
| child | `"cancel", number` | nobody waits for that call any more |
| worker | `"answer", number, pickled` | its value and its error |
| child | `"ended", result, failure, memory` | the task has ended, or the child could not start |
| worker | `"stop"` | run the stop hooks, and exit |

What the program has made is pickled once more inside: if that cannot be read, one call fails and not the connection.
"""

from __future__ import annotations

import pickle
from asyncio import StreamReader
from typing import IO, Any

#: The bytes of a length.
HEAD = 8


def framed(*message: object) -> bytes:
    """A message as it is sent."""
    data = pickle.dumps(message)
    return len(data).to_bytes(HEAD, "big") + data


def read(file: IO[bytes]) -> Any:
    """The next message; an `EOFError` if the other side has gone."""
    size = int.from_bytes(file.read(HEAD), "big")
    if len(data := file.read(size)) < size:
        raise EOFError
    return pickle.loads(data)


async def receive(reader: StreamReader) -> Any:
    """The same on an event loop."""
    return pickle.loads(await reader.readexactly(int.from_bytes(await reader.readexactly(HEAD), "big")))
