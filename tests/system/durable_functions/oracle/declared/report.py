"""The texts that the oracle of declared workflows prints."""

from collections import Counter

from .cases import EDITED, SETTINGS, Case
from .code import lines_of
from .verdict import has_met_deploy

Failure = tuple[Case, list[str]]


def summary(cases: list[Case], failures: list[Failure]) -> str:
    programs = {case.program.number for case in cases}
    wrong_programs = {case.program.number for case, _ in failures}
    lines = [f"{len(wrong_programs)} of {len(programs)} programs are wrong"]
    for setting in SETTINGS:
        if own := [case for case in cases if case.setting == setting]:
            wrong = sum(case.setting == setting for case, _ in failures)
            lines.append(f"  {setting}: {wrong} of {len(own)} tasks wrong; {coverage(own)}")
    categories = Counter(category for _, found in failures for category in categories_of(found))
    lines += [f"  {count} times {category}" for category, count in categories.most_common()]
    return "\n".join(lines)


def categories_of(found: list[str]) -> set[str]:
    return {difference.partition(":")[0] for difference in found}


def coverage(cases: list[Case]) -> str:
    stopped = [case for case in cases if case.stop]
    stops = f"{len(stopped)} stopped, of which {sum(it.program.breaks_rules for it in stopped)} break a rule"
    if cases[0].setting == EDITED:
        return f"{stops}; {sum(map(has_met_deploy, cases))} met the deploy"
    hit, drawn = sum(len(case.points_hit) for case in cases), sum(len(case.points) for case in cases)
    return f"{stops}; {hit} of {drawn} points hit"


def described(failure: Failure, language: str, seed: int) -> str:
    case, found = failure
    selection = f"PONOS_ORACLE_SEED={seed} PONOS_ORACLE_ONLY={case.program.number}"
    lines = [
        f"{selection}: {language}, {case.setting}, at {case.points}",
        *(f"! {difference}" for difference in found),
        *lines_of(case.code()),
    ]
    if case.setting == EDITED:
        lines += [f"After {case.program.edits}:", *lines_of(case.code(is_deployed=True))]
    lines += [f"  {event.run} {event.what} {event.key} {event.value}" for event in case.events]
    return "\n".join([*lines, f"It is {case.state}. {case.stop}"])
