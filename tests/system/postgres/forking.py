"""A program that forks while its client is open, as a preforking server does."""

import os
import sys
from contextlib import suppress

import ponos.sync

url = sys.argv[1]
inherited = ponos.sync.open(url)
counts = inherited.map("counts")
print("opened", flush=True)
sys.stdin.readline()
for _ in range(3):
    counts.incr("n")
    if os.fork() == 0:
        try:
            counts.incr("n")
        except ponos.ClosedError:
            print("refused", flush=True)
        with suppress(ponos.ClosedError):
            inherited.close()
        with ponos.sync.open(url) as own:
            own.map("counts").incr("n")
        sys.exit()
    assert os.wait()[1] == 0
print("counted", counts.incr("n").value, flush=True)
sys.stdin.read()
