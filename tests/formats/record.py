"""Saves what the installed release stores, and its export of the scope `shop`. `make record` runs it."""

import sys

import fixture
import ponos.sync


def main() -> None:
    data = fixture.RELEASES / f"{ponos.__version__}.json"
    export = data.with_suffix(".ponos")
    if data.exists():
        print(f"{data.name}: kept, because what a release has stored does not change")
        return
    fixture.RELEASES.mkdir(exist_ok=True)
    export.unlink(missing_ok=True)
    with fixture.running() as server:
        fixture.fill(server, sys.executable)
        keys = server.dump()
        with ponos.sync.open(server.url) as client:
            client.export_scope("shop", export)
    fixture.save(keys, data)
    print(f"{data.name} and {export.name}: {len(keys)} keys")


if __name__ == "__main__":
    main()
