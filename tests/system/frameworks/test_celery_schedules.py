"""A `crontab` has the same next time on Celery and on `ponos.celery`."""

import json
import time

import ponos.sync
from celery_systems import CELERY
from ponos.celery import Celery
from ponos.celery.schedules import _options_of, crontab

ZONE = "Asia/Kathmandu"
FIELDS = [
    {},
    {"hour": 3},
    {"hour": 3, "minute": 30},
    {"minute": "*/15"},
    {"minute": 0, "hour": "*/5,8-17"},
    {"minute": [50, 10], "hour": "22-2"},
    {"minute": 0, "hour": 0, "day_of_week": 0},
    {"minute": 0, "hour": 0, "day_of_week": "sunday"},
    {"minute": 0, "hour": 0, "day_of_week": "thu,fri"},
    {"minute": 0, "hour": 0, "day_of_week": "fri-mon"},
    {"minute": 0, "hour": 0, "day_of_week": "*/4"},
    {"minute": 0, "hour": 0, "day_of_month": "*/10"},
    {"minute": 0, "hour": 0, "day_of_month": "2-30/3"},
    {"minute": 0, "hour": 0, "day_of_month": 31},
    {"minute": 0, "hour": 0, "day_of_month": 1, "month_of_year": "*/5"},
    {"minute": 0, "hour": 0, "day_of_month": 29, "month_of_year": 2},
]
NEXT_TIMES = """
import json, sys
from datetime import datetime
from zoneinfo import ZoneInfo
from celery import Celery
from celery.schedules import crontab

zone, all_fields, moments = json.loads(sys.argv[1])
app = Celery(timezone=zone)

def next_time(fields, moment):
    now = datetime.fromtimestamp(moment, ZoneInfo(zone))
    return round(moment + crontab(**fields, app=app, nowfun=lambda: now).remaining_estimate(now).total_seconds())

print(json.dumps([[next_time(fields, moment) for moment in moments] for fields in all_fields]))
"""


def test_a_crontab_has_the_same_next_time(tmp_path):
    conf = Celery(timezone=ZONE, set_as_current=False).conf
    with ponos.sync.open("memory://") as client:
        pool = client.pool("crontabs", codec=ponos.json)
        began = time.time()
        for number, fields in enumerate(FIELDS):
            pool.schedule(str(number), "tick", None, **_options_of(crontab(**fields), conf))
        on_ponos = {int(each.name): each.next for each in pool.schedules()}
    # A minute may begin meanwhile, so Celery is asked for both ends.
    question = json.dumps([ZONE, FIELDS, [began, time.time()]])
    on_celery = json.loads(CELERY.run(tmp_path, "memory://", "-c", NEXT_TIMES, question))
    assert [fields for number, fields in enumerate(FIELDS) if on_ponos[number] not in on_celery[number]] == []
