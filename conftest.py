"""Selects Python's tests by their tier: that of the marker `tier`, or else the default of their folder.

PONOS_TIER names the tiers that run. Without it, a run has the folder's default tier and those below it,
and each test that the command line names.
"""

from pathlib import Path

import pytest
from ponos_testing import tiers
from ponos_testing.waiting import tests_with_unchecked_bounds

SYSTEM_SUITES = Path(__file__).parent / "tests/system"


def default_tier(item):
    return "long" if item.path.is_relative_to(SYSTEM_SUITES) else "test"


def tier_of(item):
    """The highest marker counts, so that a parameter can move one case of a marked test to a slower tier."""
    marked = [marker.args[0] for marker in item.iter_markers("tier")]
    if unknown := set(marked) - set(tiers.ALL):
        raise pytest.UsageError(f"{item.nodeid} has the tier {unknown.pop()!r}; choose one of {tiers.ALL}")
    return max(marked, key=tiers.ALL.index, default=default_tier(item))


def is_named(item, config):
    for argument in config.args:
        file, _, name = argument.partition("::")
        path = (config.invocation_params.dir / file).resolve()
        if name in (item.name, item.originalname) and path == item.path.resolve():
            return True
    return False


def is_selected(item, config):
    tier = tier_of(item)
    if tiers.SELECTED:
        return tier in tiers.SELECTED
    return tiers.ALL.index(tier) <= tiers.ALL.index(default_tier(item)) or is_named(item, config)


def pytest_collection_modifyitems(config, items):
    selected, deselected = [], []
    for item in items:
        (selected if is_selected(item, config) else deselected).append(item)
    config.hook.pytest_deselected(items=deselected)
    items[:] = selected


def pytest_sessionfinish(session, exitstatus):
    """Each tier runs every suite, also one whose tests are all in other tiers."""
    reporter = session.config.pluginmanager.get_plugin("terminalreporter")
    is_only_by_tier = tiers.SELECTED and not session.config.option.keyword
    if (
        exitstatus == pytest.ExitCode.NO_TESTS_COLLECTED
        and is_only_by_tier
        and reporter.stats.get("deselected")
    ):
        session.exitstatus = pytest.ExitCode.OK


def pytest_terminal_summary(terminalreporter):
    for test in sorted(tests_with_unchecked_bounds):
        terminalreporter.write_line(f"SKIPPED {test}: its bound in real time is for make test-full")
    if terminalreporter.stats.get("deselected") and not tiers.SELECTED:
        terminalreporter.write_line("The tests of slower tiers are deselected; PONOS_TIER=ci,long runs them.")
