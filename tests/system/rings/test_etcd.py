"""A ring that finds its peers in a real etcd."""

import asyncio
import shutil

import ponos
import pytest
from deployment import PATIENT, REAL_TIME, Plan, live_through_deployments, register_again_after_an_outage
from ponos_testing.ports import free_port
from ponos_testing.processes import run
from ponos_testing.registries import Etcd

pytestmark = pytest.mark.tier("ci")

PLANS = [
    pytest.param(PATIENT, id="patient"),
    pytest.param(REAL_TIME, id="real_time", marks=pytest.mark.tier("full")),
]


@pytest.mark.tier("long")
@pytest.mark.parametrize("plan", PLANS)
def test_a_ring_lives_through_deployments(tmp_path, plan: Plan):
    with Etcd(tmp_path) as etcd:
        asyncio.run(live_through_deployments(etcd, plan))


@pytest.mark.tier("long")
@pytest.mark.parametrize("plan", PLANS)
def test_peers_register_again_when_the_registry_returns_empty(tmp_path, plan: Plan):
    with Etcd(tmp_path) as etcd:
        asyncio.run(register_again_after_an_outage(etcd, lambda: shutil.rmtree(tmp_path / "etcd"), plan))


def turn_on_users(etcd):
    for words in ("user add root:a&b", "role add root", "user grant-role root root", "auth enable"):
        etcd.control(*words.split())
    etcd.flags.append("--user=root:a&b")


@pytest.mark.tier("long")
def test_a_login_works_before_and_after_authentication_is_turned_on(tmp_path):
    async def main(etcd):
        url = f"ring://127.0.0.1:0/shop?{etcd.query}&registry_user=root"
        async with ponos.join_ring(url, registry_password="a&b") as first:
            await asyncio.to_thread(turn_on_users, etcd)
            await asyncio.sleep(7)  # longer than a lease
            async with ponos.join_ring(url, registry_password="a&b") as second:
                assert (await second.status()).began == (await first.status()).began

    with Etcd(tmp_path) as etcd:
        asyncio.run(main(etcd))


def test_the_common_name_of_a_certificate_is_the_user(tmp_path):
    async def main(etcd):
        async with ponos.join_ring(f"ring://127.0.0.1:0/shop?{etcd.query}") as ring:
            assert [ring.address in entry for entry in etcd.entries()] == [True]

    with Etcd(tmp_path, tls=True, user="root") as etcd:
        turn_on_users(etcd)
        asyncio.run(main(etcd))
        # Without extensions, this makes a certificate of X.509 version 1.
        request = run("openssl", "req", "-new", "-key", "root.key", "-subj", "/CN=root", cwd=tmp_path)
        signed = run(
            "openssl", "x509", "-req", "-CA", "ca.pem", "-CAkey", "ca.key", input=request, cwd=tmp_path
        )
        (tmp_path / "plain.pem").write_text(signed)
        etcd.query = etcd.query.replace("root.pem", "plain.pem")
        asyncio.run(main(etcd))


def test_the_second_address_of_a_list_is_a_server(tmp_path):
    async def main(etcd):
        servers = f"etcd:127.0.0.1:{free_port()},127.0.0.1:{etcd.port}"
        async with ponos.join_ring(f"ring://127.0.0.1:0/shop?peers={servers}&join_timeout=3m") as ring:
            assert [ring.address in entry for entry in etcd.entries()] == [True]

    with Etcd(tmp_path) as etcd:
        asyncio.run(main(etcd))


def test_a_login_and_tls(tmp_path):
    async def main(etcd):
        url = f"ring://127.0.0.1:0/shop?{etcd.query}&registry_user=root"
        with pytest.raises(ponos.InvalidError, match="registry_password") as refused:
            await ponos.join_ring(url, registry_password="hunter2")
        assert "hunter2" not in str(refused.value)
        async with ponos.join_ring(url, registry_password="a&b") as first:
            async with ponos.join_ring(url, registry_password="a&b") as second:
                assert len((await second.status()).members) == len(etcd.entries()) == 2
            assert [first.address in entry for entry in etcd.entries()] == [True]

    with Etcd(tmp_path, tls=True) as etcd:
        turn_on_users(etcd)
        asyncio.run(main(etcd))
