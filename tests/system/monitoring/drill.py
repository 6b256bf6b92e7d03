"""Incidents on real servers, all at once: each raises its alert in Prometheus, and `ponos doctor` names its cause first.

The example alerts run with shorter times, and are otherwise unchanged.
"""

import re
import subprocess
import sys
import time
from contextlib import ExitStack
from pathlib import Path

import pytest
from ponos_testing.paths import PONOS_COMMAND
from ponos_testing.ports import free_port
from ponos_testing.prometheus import ALERTS, Prometheus
from ponos_testing.redis import Redis
from ponos_testing.server import Server

# The start of the doctor's first line behind the severity, the alert that has to fire, and those that may follow from it.
INCIDENTS = {
    "kind_without_worker": ("no_worker", "PonosNoWorker", "PonosTasksWait"),
    "ninth_tenant": ('running_limit .* of the tenant "zenith"', "PonosTasksWait"),
    "too_few_workers": ("busy", "PonosTasksWait"),
    "hung_tasks": ("hung", "PonosTasksHang", "PonosTasksWait", "PonosTaskRunsLong"),
    "blocked_event_loop": ("worker_stuck", "PonosWorkerStuck", "PonosTasksWait", "PonosTaskRunsLong"),
    "failing_tasks": ("failing .*SMTP timeout", "PonosTasksFail"),
    "dead_tasks": ("given_up .*SMTP timeout", "PonosDeadTasks"),
    "forgotten_pause": ("paused", "PonosPauseForgotten"),
    "failing_schedule": (
        "schedule_failed .*no space left",
        "PonosScheduleFails",
        "PonosDeadTasks",
        "PonosTasksFail",
    ),
    "group_without_consumer": ("no_worker", "PonosGroupBehind"),
    "slow_group": ("busy", "PonosGroupBehind"),
    "failing_group": ("failing .*the bank is down", "PonosEventsFail", "PonosGroupBehind"),
    "hung_event": ("hung", "PonosEventHangs", "PonosGroupBehind"),
    "dead_events": ("given_up .*no price", "PonosDeadEvents"),
    "ring_without_majority": ("blocked", "PonosRingStuck"),
    "server_down": ("unreachable", "PonosDisconnected"),
    "crashing_workers": ("crashes", "PonosWorkersCrash", "PonosNoWorker"),
}
HEALTHY = ["healthy", "healthy_ring"]

PATIENCE = 15
DEADLINE = 420


def shortened(rules):
    """Ages of five minutes become `PATIENCE`, one of an hour a minute, and an alert fires after five seconds."""
    rules = re.sub(r"for: \w+", "for: 5s", rules)
    rules = re.sub(r"> 300\b", f"> {PATIENCE}", rules)
    return re.sub(r"> 3600\b", "> 60", rules)


class Drill:
    def __init__(self, folder, stack):
        self.urls, ports = {}, {}
        shared, doomed = (stack.enter_context(Redis(folder)) for _ in range(2))
        for name in [*INCIDENTS, *HEALTHY]:
            ports[name] = free_port()
            if "ring" in name.split("_"):
                self.urls[name] = f"ring://127.0.0.1:{free_port()}/shop"
            else:
                self.urls[name] = f"{(doomed if name == 'server_down' else shared).url}?prefix={name}"
            script = Path(__file__).with_name("incidents.py")
            command = [sys.executable, script, name, self.urls[name], str(ports[name])]
            stack.enter_context(Server(folder, ports[name], command))
        (folder / "alerts.yml").write_text(shortened(ALERTS.read_text()))
        self.prometheus = stack.enter_context(Prometheus(folder, ports, folder / "alerts.yml"))
        self.prometheus.until(f"sum(up) == {len(ports)}")
        doomed.kill()
        self.deadline = time.monotonic() + DEADLINE

    def doctor(self, name):
        line = [PONOS_COMMAND, "doctor", "--patience", f"{PATIENCE}s", "--url", self.urls[name]]
        return subprocess.run(line, capture_output=True, text=True, check=False)

    def fired(self, name):
        """All alerts that have fired for an incident. A rule that sums has no job, but the name of the stream."""
        alerts = self.prometheus.query('max_over_time(ALERTS{alertstate="firing"}[1h])')
        return {alert["alertname"] for alert in alerts if name in (alert.get("job"), alert.get("stream"))}


@pytest.fixture(scope="module")
def drill(tmp_path_factory):
    with ExitStack() as stack:
        yield Drill(tmp_path_factory.mktemp("drill"), stack)


@pytest.mark.parametrize("name", INCIDENTS)
def test_an_incident_raises_its_alert_and_the_doctor_names_its_cause_first(drill, name):
    cause, alert, *consequences = INCIDENTS[name]
    while True:
        doctor = drill.doctor(name)
        if alert in drill.fired(name) and re.match(rf"(critical|warning)  {cause}", doctor.stdout):
            break
        assert time.monotonic() < drill.deadline, (drill.fired(name), doctor)
        for healthy in HEALTHY:
            assert drill.doctor(healthy).stdout == "nothing needs attention\n"
        time.sleep(2)
    assert doctor.returncode != 0
    assert drill.fired(name) <= {alert, *consequences}


@pytest.mark.parametrize("name", HEALTHY)
def test_a_healthy_system_under_load_raises_nothing(drill, name):
    drill.prometheus.until(f'ponos_calls_total{{job="{name}"}} > 1000')
    doctor = drill.doctor(name)
    assert (doctor.returncode, doctor.stdout) == (0, "nothing needs attention\n")
    assert drill.fired(name) == set()
