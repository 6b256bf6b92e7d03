"""Judges a task: it has the effects of an undisturbed run, or it stops before another effect.

A task whose edit has stopped it gets its old code back, and then has to end as that code does.
"""

import itertools
from collections import Counter, defaultdict
from collections.abc import Iterator

from ..cases import Event
from .cases import EDITED, Case
from .code import DEPLOY, Block
from .prediction import Prediction

MAX_PATHS = 64


def differences(case: Case) -> list[str]:
    """Each begins with its category and a colon. They are those from the undisturbed run that fits best."""
    candidates = []
    for code in codes_of(case):
        paths = paths_of(case, code)
        candidates += [list(differences_from(case, path, paths)) for path in paths]
    found = [*min(candidates, key=len), *wrong_stop(case), *other_tokens(case)]
    return list(dict.fromkeys(found))


def differences_from(case: Case, path: Prediction, paths: list[Prediction]) -> Iterator[str]:
    yield from extra_effects(case, path, paths)
    yield from repeated_effects(case, path)
    yield from wrong_order(case, path)
    yield from wrong_sights(case, path)
    yield from wrong_end(case, path)


def has_met_deploy(case: Case) -> bool:
    asked = {event.key for event in case.events[: case.index_of("deploy")] if event.what == "ask"}
    return case.setting == EDITED and f"0/{DEPLOY}" in asked


def codes_of(case: Case) -> list[Block]:
    if case.stop and case.program.breaks_rules:
        return [case.code(), case.code(is_deployed=True)]
    return [case.code(is_deployed=has_met_deploy(case) and not case.stop)]


def sights_of(case: Case) -> list[Event]:
    """What a run has seen on its way to a stop has no consequence."""
    events = case.events
    if case.stop and not case.program.breaks_rules:
        events = events[: case.index_of("deploy")] + events[case.index_of("mend") :]
    return [event for event in events if event.what == "see"]


def paths_of(case: Case, code: Block) -> list[Prediction]:
    """The undisturbed runs that choose as some run of the task has. That of the last run comes first."""
    values: dict[str, dict[object, None]] = defaultdict(dict)
    for sight in reversed(sights_of(case)):
        values[sight.key][sight.value] = None
    choices = itertools.islice(itertools.product(*values.values()), MAX_PATHS)
    return [path_by(code, dict(zip(values, choice, strict=True))) for choice in choices]


def path_by(code: Block, seen: dict[str, object]) -> Prediction:
    return Prediction(code, lambda key, possible: seen[key] if seen.get(key) in possible else possible[0])


def wrong_stop(case: Case) -> Iterator[str]:
    if not case.stop or case.program.breaks_rules:
        return
    paths = [paths_of(case, case.code(is_deployed))[0] for is_deployed in (False, True)]
    if not has_met_deploy(case) or not any(path.early & case.program.unguarded for path in paths):
        yield f"needless stop: {case.stop}"
        return
    edited_events = case.events[case.index_of("deploy") : case.index_of("mend")]
    edited_runs = {event.run for event in edited_events if event.what == "run"}
    for event in edited_events:
        if event.what in ("begin", "flake") and event.run in edited_runs:
            yield f"effect before the stop: {event.key}"


def other_tokens(case: Case) -> Iterator[str]:
    """A uuid counts as a token. So does a stored time, unless it may be lost."""
    sorts = ("begin", "flake", "token") + (() if case.setting.disturbance == "lost writes" else ("time",))
    tokens: dict[str, object] = {}
    for event in case.events:
        if event.what in sorts and tokens.setdefault(event.key, event.value) != event.value:
            yield f"other token: {event.key}"
    for token, count in Counter(tokens[key] for key in begun(case.events)).items():
        if count > 1:
            yield f"shared token: {token}"


def begun(events: list[Event]) -> Counter[str]:
    return Counter(event.key for event in events if event.what == "begin")


def extra_effects(case: Case, path: Prediction, paths: list[Prediction]) -> Iterator[str]:
    """A lost write may be the winner of a race. Then the effects of the runs that knew it stay in the world."""
    snapshot, loss = case.index_of("snapshot"), case.index_of("loss")
    lost_runs = {event.run for event in case.events[:loss]}
    for at, event in enumerate(case.events):
        allowed = paths if at > snapshot and event.run in lost_runs else [path]
        if event.what in ("begin", "flake") and not any(event.key in each.effects for each in allowed):
            yield f"extra effect: {event.key}"


def repeated_effects(case: Case, path: Prediction) -> Iterator[str]:
    """A step may repeat if a kill has cut it off, or its outcome is lost."""
    may_repeat = case.setting.disturbance in ("killed", "lost writes")
    snapshot = case.index_of("snapshot")
    counts: Counter[str] = Counter()
    stored: set[str] = set()
    for at, event in enumerate(case.events):
        if event.what == "see" and at < snapshot:
            round_number, _, _ = event.key.partition("/")
            stored |= {event.key, *(f"{round_number}/{name}" for name in str(event.value).split(","))}
        elif event.what == "begin" and event.key in path.effects:
            counts[event.key] += 1
            is_too_often = counts[event.key] > path.effects[event.key].tries
            if is_too_often and (not may_repeat or event.key in stored):
                yield f"repeated effect: {event.key}"


def wrong_order(case: Case, path: Prediction) -> Iterator[str]:
    snapshot, loss = case.index_of("snapshot"), case.index_of("loss")
    earlier: set[str] = set()
    for at, event in enumerate(case.events):
        if event.what != "begin" or event.key not in path.effects:
            continue
        # That between the snapshot and the loss may follow another path.
        skipped = (path.effects[event.key].after & path.effects.keys()) - earlier
        if skipped and not snapshot < at < loss:
            yield f"other order: {event.key} began before {sorted(skipped)}"
        earlier.add(event.key)


def wrong_sights(case: Case, path: Prediction) -> Iterator[str]:
    """A run may see another winner if it is cut off, lost or stopped before that has an effect."""
    may_differ = case.setting.disturbance in ("killed", "lost writes") or case.program.breaks_rules
    for sight in sights_of(case):
        if sight.key not in path.seen:
            continue
        allowed = path.possible[sight.key] if may_differ else [path.seen[sight.key]]
        if sight.value not in allowed:
            yield f"other outcome: run {sight.run} saw {sight.value} as {sight.key}, not {allowed}"


def wrong_end(case: Case, path: Prediction) -> Iterator[str]:
    if case.state == "diverged" and case.program.breaks_rules:
        return
    if case.state == "cancelled" and case.setting.disturbance == "cancelled" and case.points_hit:
        return
    if case.state != path.state:
        yield f"other end: {case.state}, not {path.state}; {case.result}"
        return
    if case.state == "done" and case.result != path.result():
        yield f"other result: {case.result}, not {path.result()}"
    if unseen := path.seen.keys() - {sight.key for sight in sights_of(case)}:
        yield f"unfinished: {sorted(unseen)}"
    counts = begun(case.events)
    for key, effect in path.effects.items():
        if effect.is_required and counts[key] < effect.tries:
            yield f"missing effect: {key}, {counts[key]} of {effect.tries} times"
