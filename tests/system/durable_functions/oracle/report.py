"""The texts that the oracle prints."""

from collections import Counter

from .cases import SETTINGS, Case

Failure = tuple[Case, list[str]]


def summary(cases: list[Case], failures: list[Failure]) -> str:
    programs = {case.program.number for case in cases}
    wrong_programs = {case.program.number for case, _ in failures}
    lines = [f"{len(wrong_programs)} of {len(programs)} programs are wrong"]
    for setting in SETTINGS:
        own = [case for case in cases if case.setting == setting]
        wrong = sum(case.setting == setting for case, _ in failures)
        runs = sum(event.what == "run" for case in own for event in case.events)
        hit = sum(len(case.points_hit) for case in own)
        drawn = sum(len(case.points) for case in own)
        lines.append(
            f"  {setting}: {wrong} of {len(own)} tasks wrong; {runs} runs; {hit} of {drawn} points hit"
        )
    categories = Counter(found[0].partition(":")[0] for _, found in failures)
    lines += [f"  {count} times {category}" for category, count in categories.most_common()]
    return "\n".join(lines)


def described(failure: Failure, seed: int) -> str:
    case, found = failure
    lines = [
        f"PONOS_ORACLE_SEED={seed} PONOS_ORACLE_ONLY={case.program.number}: {case.setting}, at {case.points}",
        *(f"! {difference}" for difference in found),
        case.program.source,
        *(f"  {event.run} {event.what} {event.key} {event.value}" for event in case.events),
    ]
    return "\n".join(lines)
