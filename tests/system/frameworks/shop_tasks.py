"""Tasks that the tests add to the app `shop` of the guide, as the end of its module `tasks`."""

import os
import sqlite3
import time
from pathlib import Path

from django.contrib.auth.models import Group
from django.db import connection, transaction
from django.tasks import signals, task

#: The connections that tasks of this worker have used.
used = []


class OutOfStock(Exception):
    pass


@task
def echo(*args, **kwargs):
    return [args, kwargs]


@task
def nothing():
    pass


@task
def count_down(number):
    if number == 2:
        count_down.enqueue(1)
    elif number == 1:
        transaction.on_commit(lambda: count_down.enqueue(0))


@task
async def count_groups(name):
    return await Group.objects.filter(name=name).acount()


@task
def out_of_stock():
    raise OutOfStock("no tea") from KeyError("tea")


@task(takes_context=True)
def third_time_lucky(context):
    if context.attempt < 3:
        raise ValueError(f"attempt {context.attempt}")
    return [context.task_result.id, context.task_result.status, len(context.task_result.errors)]


@task
def doomed(file):
    raise ValueError(file)


@task
def mourn(file):
    Path(file).touch()


@task
def returns_a_set():
    return {1}


@task
def held(file):
    Path(f"{file}.started").touch()
    while not Path(file).exists():
        time.sleep(0.02)
    return os.getpid()


@task
def endless():
    time.sleep(3600)


@task
def too_large():
    return "x" * 2**21


@task
def slow():
    time.sleep(0.5)


@task
def too_slow():
    time.sleep(1)


@task
def now():
    return time.time_ns()


@task
def query(fails):
    Group.objects.count()
    used.append(connection.connection)
    if fails:
        raise OutOfStock


@task
def open_connections():
    def is_open(each):
        try:
            return each.execute("select 1") is not None
        except sqlite3.ProgrammingError:
            return False

    return [is_open(each) for each in used]


def not_a_task(file):
    Path(file).touch()


def note(signal, task_result, **_):
    name = "started" if signal is signals.task_started else "finished"
    with open("signals.log", "a") as log:
        print(task_result.id, name, task_result.status, file=log)


signals.task_started.connect(note)
signals.task_finished.connect(note)
