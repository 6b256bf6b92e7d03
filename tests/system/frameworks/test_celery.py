"""The same programs on Celery and on `ponos.celery`, each with real workers on Redis."""

import ast
import re
from concurrent.futures import ThreadPoolExecutor

import pytest
from celery_systems import CELERY, PONOS, PROGRAMS
from ponos_testing.paths import ROOT
from ponos_testing.redis import running_redis

#: The effects on Celery, and those on Ponos.
DIFFERENCES = {
    "story_id_of_a_waiting_task": (2, 1),
    "story_ignored_result": (["PENDING", 1], ["SUCCESS", 1]),
    "story_large_values": (
        [None, "SUCCESS", "('after_return', 'SUCCESS', None)"],
        ["InvalidError", "FAILURE", "('after_return', 'FAILURE', None)"],
    ),
    "story_queue_of_an_unused_task": ("celery", "mails"),
    "story_revoke_of_a_running_task": ([1, 0], [2, 1]),
    "story_unknown_task": ("FAILURE", "PENDING"),
}


def stories_of(*files):
    """The row that each story shows, by its name."""
    nodes = [node for file in files for node in ast.parse((PROGRAMS / file).read_text()).body]
    return {
        node.name: ast.get_docstring(node) for node in nodes if getattr(node, "name", "").startswith("story_")
    }


def rows_of(section):
    """The first cells of its table."""
    text = (ROOT / "docs/reference/celery.md").read_text().split(f"\n## {section}\n")[1].split("\n## ")[0]
    return set(re.findall(r"(?m)^\| (.*?) \|", text)[1:])


def play(system, folder):
    system.copy(folder, "effects.py", "shop.py", "stories.py", "differences.py")
    canvas = PROGRAMS / ("canvas_on_ponos.py" if system is PONOS else "canvas_on_celery.py")
    (folder / "canvas.py").write_text(canvas.read_text())
    workers = (
        system.worker_command("shop", [], beat=True),
        system.worker_command("shop", ["images", "mails"], beat=False),
    )
    with running_redis() as redis:
        url = redis.patient_url if system is PONOS else redis.url
        with system.working(folder, url, *workers):
            return system.tell(folder, url, "stories", "differences", "canvas")


@pytest.fixture(scope="module")
def effects(tmp_path_factory):
    """A function that returns those of a story on Celery, and on Ponos."""
    folders = [tmp_path_factory.mktemp(name) for name in ("celery", "ponos")]
    with ThreadPoolExecutor() as threads:
        played = list(threads.map(play, (CELERY, PONOS), folders))

    def of(story):
        for each in played:
            assert "error" not in each[story], each[story]["error"]
        return tuple(each[story]["effects"] for each in played)

    return of


@pytest.mark.parametrize("story", stories_of("stories.py", "canvas_on_celery.py"))
def test_a_story_has_the_same_effects(effects, story):
    on_celery, on_ponos = effects(story)
    assert on_ponos == on_celery


@pytest.mark.parametrize("story", stories_of("differences.py"))
def test_a_story_differs_as_the_reference_says(effects, story):
    assert effects(story) == DIFFERENCES[story]


@pytest.mark.tier("ci")
def test_each_row_of_the_reference_has_a_story():
    assert rows_of("What behaves as in Celery") == set(
        stories_of("stories.py", "django_stories.py").values()
    ) - {None}
    assert rows_of("The canvas") == set(stories_of("canvas_on_celery.py").values())
    assert rows_of("What differs") >= set(stories_of("differences.py").values())
