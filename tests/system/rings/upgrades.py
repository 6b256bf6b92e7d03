"""A ring is upgraded, and gets a new secret and new certificates, one peer at a time under load. `make test-full` runs it."""

import asyncio
import os

import ponos
import pytest
from deployment import Deployment, Pod
from ponos_testing.registries import certificate

COMMITS = {"0.1.0": "2aa90445", "0.2.0": "65827566", "0.3.0": "0ab5575c", "0.4.0": "533c145e"}


@pytest.mark.parametrize("commit", COMMITS.values(), ids=list(COMMITS))
def test_a_ring_of_an_earlier_release_is_upgraded_and_its_secret_and_certificates_are_rotated(
    tmp_path, commit
):
    old_ca, cert, key = certificate(tmp_path, "peer", "old")
    new_ca, trusted = certificate(tmp_path, "next", "new")[0], tmp_path / "trusted.pem"
    trusted.write_text(old_ca.read_text())
    tls, reports = f"ca={trusted}&cert={cert}&key={key}", []

    async def roll(pods, query):
        for old in list(pods.pods):
            await pods.start(1, f"{tls}&{query}&peers={pods.pods[-1].address}", arguments=["load"])
            await pods.ready()
            reports.extend(await pods.end([old], Pod.stop))
            await pods.ready()

    async def main():
        async with Deployment() as pods:
            python = f"{os.environ['PONOS_RELEASED']}/{commit}/bin/python"
            [first] = await pods.start(1, f"{tls}&secret=old", python, ["load"])
            await pods.start(2, f"{tls}&secret=old&peers={first.address}", python, ["load"])
            await pods.ready()
            await roll(pods, "secret=new&old_secret=old")
            assert [(await pod.status())["protocol"] for pod in pods.pods] == [6] * 3

            trusted.write_text(old_ca.read_text() + new_ca.read_text())
            certificate(tmp_path, "peer", "new")
            trusted.write_text(new_ca.read_text())
            await roll(pods, "secret=new")

            async with ponos.join_ring(
                f"ring://127.0.0.1:0/shop?{tls}&secret=new&peers={pods.pods[0].address}"
            ) as last:
                reports.extend(await pods.end(pods.pods, Pod.stop))
                store = await last.store("load", codec=ponos.text)
                written = {key for report in reports for key in report["written"]}
                assert [failure for report in reports for failure in report["failed"]] == []
                assert len(written) > 500 and await store.get("count") == str(len(written))
                assert {entry.key async for entry in store} == written | {"count"}

    asyncio.run(main())


OLD_APPLICATIONS = """
import asyncio, sys, ponos

async def main():
    async with ponos.join_ring(sys.argv[1]) as ring:
        news, limiter = await ring.pubsub("news", codec=ponos.json), await ring.limiter("api", 10, 86_400)
        async with news.subscribe("ask") as questions:
            await news.publish("answer", "ready")
            async for event in questions:
                if event.kind != "gap":
                    await news.publish("answer", (await limiter.take(event.payload)).remaining)

asyncio.run(main())
"""


def test_peers_of_0_2_0_share_limits_and_topics_with_newer_ones():
    async def main():
        async with ponos.join_ring("ring://127.0.0.1:0/shop?partitions=16&timeout=30s") as ring:
            news, limiter = await ring.pubsub("news", codec=ponos.json), await ring.limiter("api", 10, 86_400)
            answers = aiter(await news.subscribe("answer"))
            python = f"{os.environ['PONOS_RELEASED']}/{COMMITS['0.2.0']}/bin/python"
            url = f"ring://127.0.0.1:0/shop?timeout=30s&peers={ring.address}"
            old = await asyncio.create_subprocess_exec(python, "-c", OLD_APPLICATIONS, url)
            try:
                assert (await anext(answers)).payload == "ready"
                client = await ponos.connect_ring(f"ring://{ring.address}/shop")
                questions = await client.pubsub("news", codec=ponos.json)
                # Each release runs some of the keys.
                for key in map(str, range(20)):
                    assert (await limiter.wait(key, cost=2)).remaining == 8
                    await questions.publish("ask", key)
                    assert (await anext(answers)).payload == 7
                    assert (await limiter.take(key)).remaining == 6
            finally:
                old.kill()
                await old.wait()
            assert (await anext(answers)).kind == "gap"

    asyncio.run(asyncio.wait_for(main(), 180))
