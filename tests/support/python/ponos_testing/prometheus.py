"""A real Prometheus on loopback."""

import json
import urllib.parse
from pathlib import Path

from .paths import ROOT
from .ports import free_port
from .programs import find_program
from .server import Server
from .waiting import until
from .web import request

ALERTS = ROOT / "examples/monitoring/alerts.yml"


class Prometheus(Server):
    def __init__(self, folder: Path, ports: dict[str, int], rules: Path = ALERTS) -> None:
        """`ports` has the port of each job."""
        jobs = [
            {"job_name": job, "static_configs": [{"targets": [f"127.0.0.1:{port}"]}]}
            for job, port in ports.items()
        ]
        intervals = {"scrape_interval": "2s", "evaluation_interval": "500ms"}
        (folder / "prometheus.yml").write_text(
            json.dumps({"global": intervals, "rule_files": [str(rules)], "scrape_configs": jobs})
        )
        port = free_port()
        self.ports = ports
        options = [
            "--config.file=prometheus.yml",
            "--storage.tsdb.path=data",
            f"--web.listen-address=127.0.0.1:{port}",
        ]
        super().__init__(folder, port, [find_program("prometheus"), *options])

    def is_ready(self) -> bool:
        return bool(request(f"http://127.0.0.1:{self.port}/-/ready"))

    def query(self, query: str) -> list[dict[str, str]]:
        """Returns the labels of each result."""
        url = f"http://127.0.0.1:{self.port}/api/v1/query?query={urllib.parse.quote(query)}"
        return [each["metric"] for each in json.loads(request(url))["data"]["result"]]

    def until(self, query: str) -> list[dict[str, str]]:
        """Waits until the query has a result, and returns its labels."""
        return until(lambda: self.query(query), f"a result of {query}", poll_seconds=0.2)
