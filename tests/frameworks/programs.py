"""Programs that the tests start, and waits for what they do."""

import contextlib
import os
import subprocess
import time
import urllib.request

#: In seconds. Only a program that hangs takes this long.
HANG = 180


def until(condition):
    """Waits until the function returns something true, and returns that."""
    late = time.monotonic() + HANG
    while not (found := condition()):
        assert time.monotonic() < late, "the condition never came true"
        time.sleep(0.02)
    return found


@contextlib.contextmanager
def running(command, folder, **variables):
    """The process of a command. It is killed at the end; pytest shows its output if the test fails."""
    with subprocess.Popen(command, cwd=folder, env=os.environ | variables) as process:
        try:
            yield process
        finally:
            process.kill()


def request(url, method="GET", headers=()):
    opener = urllib.request.build_opener(urllib.request.ProxyHandler({}))
    with opener.open(
        urllib.request.Request(url, method=method, headers=dict(headers)), timeout=HANG
    ) as answer:
        return answer.read().decode()
