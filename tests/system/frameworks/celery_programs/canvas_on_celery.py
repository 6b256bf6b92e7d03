"""What `ponos.celery` refuses. The doc of each story is the row of docs/reference/celery.md with its equivalent."""

from celery import chain, chord, group
from effects import note, notes, raised, value
from shop import add, app


@app.task
def resize(number):
    if number < 0:
        raise ValueError(number)
    return 10 * number


@app.task
def album(results, topic):
    note(topic, results)
    return results


def story_chain():
    """`chain(resize.s(1), album.s("trip"))`, `link`"""
    result = value(chain(resize.s(1), album.s("chain")).delay())
    failed = chain(resize.s(-1), album.s("failed-chain")).delay()
    error = raised(value, failed.parent)
    value(add.delay(0))
    return result, bool(error), notes("failed-chain")


def story_group():
    """`group(resize.s(n) for n in (1, 2))`, `chunks`"""
    first, failed, last = group(resize.s(n) for n in (1, -1, 2)).delay().results
    return value(first), bool(raised(value, failed)), value(last)


def story_chord():
    """`chord(resize.s(n) for n in (1, 2))(album.s("trip"))`"""
    result = value(chord(resize.s(n) for n in (1, 2))(album.s("chord")))
    raised(value, chord(resize.s(n) for n in (1, -1))(album.s("failed-chord")))
    return result, notes("failed-chord")
