"""A real Prometheus on loopback."""

import json
import sys
import time
import urllib.parse
import urllib.request
from pathlib import Path

from servers import Server, free_port

ROOT = Path(__file__).parents[2]
ALERTS = ROOT / "examples/monitoring/alerts.yml"
PONOS = str(Path(sys.executable).with_name("ponos"))


def get(url):
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=30) as answer:
        return answer.read().decode()


class Prometheus(Server):
    def __init__(self, folder, ports, rules=ALERTS):
        """`ports` has the port of each job."""
        jobs = [
            {"job_name": job, "static_configs": [{"targets": [f"127.0.0.1:{port}"]}]}
            for job, port in ports.items()
        ]
        intervals = {"scrape_interval": "2s", "evaluation_interval": "500ms"}
        (folder / "prometheus.yml").write_text(
            json.dumps({"global": intervals, "rule_files": [str(rules)], "scrape_configs": jobs})
        )
        port, self.ports = free_port(), ports
        options = [
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=data",
            f"--web.listen-address=127.0.0.1:{port}",
        ]
        super().__init__(folder, port, ["prometheus", *options])

    def is_ready(self):
        return get(f"http://127.0.0.1:{self.port}/-/ready")

    def query(self, query):
        """Returns the labels of each result."""
        url = f"http://127.0.0.1:{self.port}/api/v1/query?query={urllib.parse.quote(query)}"
        return [each["metric"] for each in json.loads(get(url))["data"]["result"]]

    def until(self, query):
        """Waits until the query has a result, and returns its labels."""
        late = time.monotonic() + 120
        while not (found := self.query(query)):
            assert time.monotonic() < late, f"no result for {query}"
            time.sleep(0.2)
        return found
