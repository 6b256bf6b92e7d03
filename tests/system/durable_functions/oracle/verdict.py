"""Compares what a task has done with the prediction for its program."""

from collections import Counter, defaultdict
from collections.abc import Iterator

from .cases import Case, Event
from .prediction import Prediction

SIGHTS = ("see", "go past")


def differences(case: Case) -> list[str]:
    """Each begins with its category and a colon. The prediction follows the choices of the last run."""
    seen = {event.key: event.value for event in case.events if event.what in SIGHTS}
    prediction = case.program.predict(
        lambda key, possible: seen[key] if seen.get(key) in possible else possible[0]
    )
    found = [
        *forbidden_events(case),
        *wrong_sights(case, prediction),
        *repeated_steps(case),
        *repeated_additions(case),
        *wrong_end(case, prediction),
    ]
    return list(dict.fromkeys(found))


def forbidden_events(case: Case) -> Iterator[str]:
    for event in case.events:
        if event.what == "late step":
            yield f"late step: {event.key} began, though its job was {event.value} before the call"
        if event.what == "fail" and not event.value.startswith("Outage"):
            yield f"unexpected error: {event.value}"


def wrong_sights(case: Case, prediction: Prediction) -> Iterator[str]:
    for at, event in enumerate(case.events):
        predicted = prediction.seen.get(event.key)
        if event.what not in SIGHTS or event.value == predicted:
            continue
        rest_of_run = [later for later in case.events[at:] if later.run == event.run]
        if begins_new_step(rest_of_run) or not may_be_cut_off(case, event.run):
            yield f"other outcome: run {event.run} saw {event.value} as {event.key}, not {predicted}"


def begins_new_step(events: list[Event]) -> bool:
    """A step that was called before these events, such as the loser of a race, cannot depend on them."""
    called = {event.key for event in events if event.what == "call"}
    return any(event.what == "begin" and event.key in called for event in events)


def repeated_steps(case: Case) -> Iterator[str]:
    tokens: dict[str, object] = {}
    last_runs: dict[str, str] = {}
    for at, event in enumerate(case.events):
        if event.what in ("begin", "outage") and tokens.setdefault(event.key, event.value) != event.value:
            yield f"other token: {event.key}"
        if event.what != "begin":
            continue
        if earlier := last_runs.get(event.key):
            is_cut_off = earlier != event.run and may_be_cut_off(case, earlier)
            if not is_cut_off or event.key in stored_keys(case.events[:at]):
                yield f"repeated step: {event.key}"
        last_runs[event.key] = event.run


def repeated_additions(case: Case) -> Iterator[str]:
    """A task of `job.enqueue` or a log line may repeat for each run that was cut off before it was stored."""
    mails = {(event.key, event.value) for event in case.events if event.what == "mail"}
    counts = {"enqueue": Counter(key for key, _ in mails), "log line": Counter(case.log_lines)}
    for what, counted in counts.items():
        for key, count in counted.items():
            if count > 1 and count > runs_that_may_add(case, key):
                yield f"repeated {what}: {key}, {count} times"


def runs_that_may_add(case: Case, key: str) -> int:
    runs = [
        event.run
        for at, event in enumerate(case.events)
        if event.what == "run" and key not in stored_keys(case.events[:at])
    ]
    return 1 + sum(may_be_cut_off(case, run) for run in runs[:-1])


def wrong_end(case: Case, prediction: Prediction) -> Iterator[str]:
    effects = {event.key for event in case.events if event.what in ("begin", "mail")}
    if extra := effects - prediction.effects - prediction.optional_effects:
        yield f"extra effects: {sorted(extra)}"
    if lost := {event.key for event in case.events if event.value == "detached"} - effects:
        yield f"lost detached children: {sorted(lost)}"
    if case.state == "cancelled" and case.setting.disturbance == "cancelled":
        return
    if case.state != ("cancelled" if case.program.compensates else "done"):
        yield f"not done: {case.state}"
        return
    if case.program.compensates:
        if unseen := prediction.seen.keys() - {event.key for event in case.events if event.what in SIGHTS}:
            yield f"unfinished compensation: {sorted(unseen)}"
    elif case.result != prediction.result():
        yield f"other result: {case.result}, not {prediction.result()}"
    if missing := prediction.effects - effects:
        yield f"missing effects: {sorted(missing)}"
    # A crash can lose the last line.
    if case.setting.disturbance != "killed" and set(case.log_lines) != prediction.log_lines:
        yield f"other log: {case.log_lines}, not {sorted(prediction.log_lines)}"


def may_be_cut_off(case: Case, run: str) -> bool:
    """Among kills that holds for each run: their lease is so short that a busy machine can end it too."""
    has_failed = any(event.run == run and event.what == "fail" for event in case.events)
    return has_failed or case.setting.disturbance == "killed"


def stored_keys(events: list[Event]) -> set[str]:
    """The outcomes that these events prove to be stored.

    A result is stored when the handler sees it. What the handler only goes past, such as an error, is stored
    with the next checkpoint: at the latest with a step or a signal that it asks for afterwards.
    """
    stored: set[str] = set()
    passed_by_run: dict[str, set[str]] = defaultdict(set)
    passed_before: dict[tuple[str, str], set[str]] = {}
    asked: set[str] = set()
    for event in events:
        if event.what == "go past":
            passed_by_run[event.run].add(event.key)
        elif event.what in ("begin", "ask") and event.key not in asked:
            asked.add(event.key)
            passed_before[event.run, event.key] = set(passed_by_run[event.run])
        elif event.what == "see":
            for key in keys_of_results(event):
                stored |= {key, *passed_before.get((event.run, key), ())}
    return stored


def keys_of_results(sight: Event) -> list[str]:
    round_number, _, _ = sight.key.partition("/")
    names = sight.value if isinstance(sight.value, list) else [sight.value]
    return [f"{round_number}/{name}" for name in names]
