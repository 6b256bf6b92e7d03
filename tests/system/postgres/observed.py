"""Reads a client's reports about itself and its server."""

import ponos.sync


def finding(client: ponos.sync.Client, subject: str) -> ponos.Finding:
    (found,) = [each for each in client.check() if each.subject == subject]
    return found


def metric(text: str, name: str, **labels: str) -> float:
    """The sum of the samples with these labels."""
    wanted = [f'{label}="{value}"' for label, value in labels.items()]
    samples = (line.rsplit(" ", 1) for line in text.splitlines() if not line.startswith("#") and line)
    return sum(
        float(value)
        for head, value in samples
        if head.partition("{")[0] == f"ponos_{name}" and all(label in head for label in wanted)
    )
