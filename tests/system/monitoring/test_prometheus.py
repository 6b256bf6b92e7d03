"""A real Prometheus scrapes the command, a worker, a program and a ring, with the example alerts and the queries for Grafana."""

import json
import re
import shlex
from contextlib import ExitStack

import ponos
import ponos.sync
import pytest
from ponos_testing.paths import PONOS_COMMAND, ROOT
from ponos_testing.ports import free_port
from ponos_testing.processes import run
from ponos_testing.programs import find_program
from ponos_testing.prometheus import ALERTS, Prometheus
from ponos_testing.server import Server
from ponos_testing.web import request

pytestmark = pytest.mark.tier("ci")

GRAFANA = ROOT / "examples/monitoring/grafana.json"
MANUAL = (ROOT / "docs/monitoring.md").read_text()
ODD_KIND = 'a "kind"} \\ ü'
DELETE_KEYS = "for _, key in ipairs(redis.call('KEYS', ARGV[1])) do redis.call('DEL', key) end"

APP = """
import os, ponos
app = ponos.App("memory://", "mails", codec=ponos.text)

@app.task
def send(job):
    if job.payload == "ann" and not os.path.exists("mended"):
        raise TimeoutError("SMTP timeout")
"""


@pytest.fixture
def prometheus(redis, tmp_path):
    """An incident: a dead task, a kind without a worker, a paused tenant, a group without a consumer, and a lost part."""
    ports = {job: free_port() for job in ("ponos", "worker", "program", "ring")}
    (tmp_path / "tasks.py").write_text(APP)
    with ExitStack() as stack:
        client = stack.enter_context(ponos.sync.open(redis.url))
        mails, orders = client.pool("mails", codec=ponos.text), client.stream("orders", codec=ponos.text)
        mails.enqueue("send", "ann", task_id="order-7", retries=0)
        mails.enqueue(ODD_KIND, "")
        mails.schedule("often", "send", "bob", every=0.7)
        mails.pause(tenant="acme")
        orders.sink("billing").close()
        orders.publish("placed", "7")
        client.map("prices", codec=ponos.text).set("tea", "3")
        client.pool("reports", parts=2).close()
        run(find_program("redis-cli"), "-u", redis.url, "EVAL", DELETE_KEYS, "0", "ponos:{reports#0of2*")
        client.serve_metrics(str(ports["program"]))
        stack.enter_context(ponos.sync.join_ring("ring://127.0.0.1:0")).serve_metrics(str(ports["ring"]))
        for job, words in [("ponos", "metrics --tenants --listen"), ("worker", "worker tasks:app --metrics")]:
            stack.enter_context(
                Server(
                    tmp_path, ports[job], [PONOS_COMMAND, *words.split(), str(ports[job]), "--url", redis.url]
                )
            )
        yield stack.enter_context(Prometheus(tmp_path, ports))


def test_promtool_accepts_the_alerts_and_the_manual_has_each():
    run(find_program("promtool"), "check", "rules", ALERTS)
    assert set(re.findall(r"alert: (\w+)", ALERTS.read_text())) == set(
        re.findall(r"`(Ponos[A-Z]\w+)`", MANUAL)
    )


@pytest.mark.tier("long")
def test_an_incident_raises_alerts_and_the_commands_of_the_manual_cure_it(prometheus, redis, tmp_path):
    prometheus.until("sum(up) == 4")
    for port in prometheus.ports.values():
        run(find_program("promtool"), "check", "metrics", input=request(f"http://127.0.0.1:{port}/metrics"))
    for name in set(re.findall(r"\bponos_\w+", ALERTS.read_text())):
        prometheus.until(name)
    for panel in json.loads(GRAFANA.read_text())["panels"]:
        for target in panel["targets"]:
            prometheus.until(target["expr"].replace("$__rate_interval", "5m").replace("$pool", ".*"))
    prometheus.until("count_over_time(ponos_schedule_last_success_timestamp_seconds[5m])")
    prometheus.until('ponos_task_run_errors_total{job="worker",kind="send"} == 1')
    prometheus.until('count(ALERTS{alertname=~"PonosDeadTasks|PonosGroupBehind|PonosPauseForgotten"}) == 3')
    prometheus.until(f'ALERTS{{alertname="PonosNoWorker",kind={json.dumps(ODD_KIND)}}}')
    prometheus.until('ALERTS{alertname="PonosPartMissing",pool="reports"}')
    prometheus.until('absent(ALERTS{alertname=~"PonosDisconnected|PonosRingStuck"})')

    (tmp_path / "mended").touch()
    steps = MANUAL.partition("## From an alert to the fix")[2].split("```")[1]
    for line in re.findall(r"(?m)^ponos (.*)", steps):
        run(PONOS_COMMAND, *shlex.split(line, comments=True), "--url", redis.url)
    prometheus.until('absent(ALERTS{alertname="PonosDeadTasks"}) and on () up{job="ponos"} == 1')
    assert (
        json.loads(run(PONOS_COMMAND, "task", "mails", "order-7", "--json", "--url", redis.url))["state"]
        == "done"
    )

    redis.kill()
    prometheus.until('count(count by (job) (ALERTS{alertname="PonosDisconnected"})) == 3')
    redis.start()
    prometheus.until('absent(ALERTS{alertname="PonosDisconnected"})')
