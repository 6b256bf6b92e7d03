"""The scheduler: runs stages side by side, and measures their processor time."""

import contextlib
import os
import re
import signal
import time
from collections.abc import Generator
from dataclasses import dataclass
from pathlib import Path

from table import Lane, Stage, Table, Tier


@dataclass(frozen=True)
class Outcome:
    """The end of a stage. One without a log has not run."""

    stage: Stage
    failure: str | None
    log: Path | None = None
    processor: float = 0
    wall: float = 0


class Process:
    """A running stage, in a process group of its own."""

    def __init__(self, stage: Stage, lane: Lane, tier: Tier, prelude: str, logs: Path) -> None:
        self.stage = stage
        self.tier = tier
        self.log = logs / (re.sub(r"\W+", "-", stage.name).strip("-") + ".log")
        self.began = time.monotonic()
        self.polled = self.began
        self.granted = 0.0
        self.hangs = False
        command = ["nice", "-n", str(lane.nice), "bash", "-euo", "pipefail", "-c", f"{prelude}\n{stage.run}"]
        self.pid = os.posix_spawnp(
            command[0],
            command,
            os.environ | tier.environment,
            setpgroup=0,
            # Python ignores SIGPIPE, and a shell's background job SIGINT. Children would inherit that.
            setsigdef=[signal.SIGPIPE, signal.SIGINT],
            file_actions=[
                (os.POSIX_SPAWN_OPEN, 0, os.devnull, os.O_RDONLY, 0),
                (os.POSIX_SPAWN_OPEN, 1, str(self.log), os.O_WRONLY | os.O_CREAT | os.O_TRUNC, 0o644),
                (os.POSIX_SPAWN_DUP2, 1, 2),
            ],
        )

    def stop(self) -> None:
        """Ends the stage, and the servers that it has left."""
        with contextlib.suppress(ProcessLookupError):
            # Not SIGKILL: nextest has to pass it on to its tests, which have process groups of their own.
            os.killpg(self.pid, signal.SIGTERM)
            os.killpg(self.pid, signal.SIGCONT)

    def poll(self) -> Outcome | None:
        """The outcome, if the stage has ended."""
        now = time.monotonic()
        wall = now - self.began
        self.granted += (now - self.polled) / overload()
        self.polled = now
        ended, status, usage = os.wait4(self.pid, os.WNOHANG)
        if not ended:
            if self.granted > self.tier.hang_minutes * 60:
                self.hangs = True
                self.stop()
                os.kill(self.pid, signal.SIGKILL)
            return None
        self.stop()
        processor = usage.ru_utime + usage.ru_stime
        return Outcome(self.stage, self.failure(status), self.log, processor, wall)

    def failure(self, status: int) -> str | None:
        """Why the stage has failed, if it has."""
        if self.hangs:
            return "it hangs"
        if status != 0:
            return f"exit status {os.waitstatus_to_exitcode(status)}"
        return None


def overload() -> float:
    """How many processes want each core, at least 1. A stage that waits for the processor does not hang."""
    return max(1.0, os.getloadavg()[0] / (os.cpu_count() or 1))


def has_room(stage: Stage, running: list[Process], table: Table) -> bool:
    """Whether a stage may start beside those that run."""
    busy = [process.stage.lane for process in running]
    if table.tiers[stage.tier].serial:
        return not busy
    return busy.count(stage.lane) < table.lanes[stage.lane].width


def run(stages: list[Stage], table: Table, prelude: str, logs: Path) -> Generator[Outcome]:
    """Starts each stage when those that it needs have passed and its lane has room. Earlier stages go first."""
    waiting = list(stages)
    running: list[Process] = []
    passed: set[str] = set()
    failed: set[str] = set()
    try:
        while waiting or running:
            for stage in list(waiting):
                if missing := failed.intersection(stage.needs):
                    waiting.remove(stage)
                    failed.add(stage.name)
                    yield Outcome(stage, f"it needs {min(missing)!r}")
                elif passed.issuperset(stage.needs) and has_room(stage, running, table):
                    waiting.remove(stage)
                    running.append(
                        Process(stage, table.lanes[stage.lane], table.tiers[stage.tier], prelude, logs)
                    )
            time.sleep(0.05)
            for process in list(running):
                if outcome := process.poll():
                    running.remove(process)
                    (failed if outcome.failure else passed).add(outcome.stage.name)
                    yield outcome
    finally:
        for process in running:
            process.stop()
