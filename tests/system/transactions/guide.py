"""The programs of the guide."""

from pathlib import Path

from ponos_testing.pages import blocks
from ponos_testing.waiting import HANG_SECONDS
from shop import Shop


def write_files(language: str, folder: Path) -> None:
    """Writes each block into the file that its first line names."""
    for text in blocks("docs/transactions.md", language):
        (folder / text.split()[1]).write_text(text)


def check_invoices(shop: Shop, count: int) -> None:
    """There are this many orders, and a task has run for each."""
    shop.work(invoice=lambda job: job.payload["order"])
    shop.wait_until_applied()
    results = [
        shop.pool.task(id).result(timeout=HANG_SECONDS) for id in shop.sql("SELECT id FROM ponos.tasks")
    ]
    assert sorted(results) == shop.sql("SELECT id FROM orders ORDER BY id")
    assert len(results) == count
