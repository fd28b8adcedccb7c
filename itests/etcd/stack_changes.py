"""Changes the protocol and the transport of 'consort etcd' while clients write, watch and renew a lease."""
import base64
import itertools
import os
import subprocess
import threading
import time
from concurrent.futures import ThreadPoolExecutor

from suites.clusters import Consort, post, wait_until

CHANGES = ["quorum storage=memory", "ring", "ring --transport aeron", "quorum storage=durable", "quorum storage=durable --transport tcp"]
WRITERS = 6
PUTS_BETWEEN_CHANGES = 1000


def run(folder):
    with Consort(folder) as consort, open(folder / "events", "w") as events:
        def etcdctl(*words):
            return subprocess.run(["etcdctl", *words], env=consort.env, capture_output=True, text=True, check=True).stdout

        def watched():
            return [line for line in (folder / "events").read_text().split() if line.startswith("put/")]

        add_aeron(consort)
        lease = etcdctl("lease", "grant", "5").split()[1]
        etcdctl("put", "leased", "alive", f"--lease={lease}")
        revision = post(consort.endpoints[0], "maintenance/status", {})["header"]["revision"]
        clients = [subprocess.Popen(["etcdctl", "lease", "keep-alive", lease], env=consort.env, stdout=subprocess.DEVNULL),
                   subprocess.Popen(["etcdctl", "watch", "--prefix", "put/", f"--rev={revision}"], env=consort.env, stdout=events)]
        try:
            waits = change_under_load(consort)
            assert "alive" in etcdctl("get", "leased"), "the lease has expired"
            wait_until("the watch has all events", lambda: len(watched()) >= len(waits))
            assert sorted(watched()) == sorted(waits), "the watch has lost or repeated events"
        finally:
            for client in clients:
                client.kill()
        for number in range(3):
            consort.kill(number)
        consort.restart()
        assert etcdctl("get", "--prefix", "put/", "--keys-only").split() == sorted(waits), "keys are lost after kill -9 of all nodes"
    return (f"{len(CHANGES)} changes during {len(waits)} puts; none failed, and the slowest took {max(waits.values()) * 1000:.0f} ms."
            " A watch got each put once, a lease stayed, and all keys survived kill -9 of all nodes")


def add_aeron(consort):
    for number, name in enumerate("abc"):
        draft = consort.folder / name / "aeron.cfg"
        draft.write_text(f"bind = 127.0.0.1\nport = {7901 + number}\n")
        draft.rename(draft.parent / "etc/org.consort.transport.aeron-main.cfg")
    for name in "abc":
        wait_until("Aeron is listening", lambda: "transport=aeron" in (consort.folder / name / "log/consort.log").read_text())


def change_under_load(consort):
    """Returns how long the put of each key took. Every put must succeed."""
    waits, done = {}, threading.Event()

    def write(writer):
        for number in itertools.takewhile(lambda _: not done.is_set(), itertools.count()):
            key, began = f"put/{writer}/{number}", time.monotonic()
            response = post(consort.endpoints[writer % 3], "kv/put", {"key": base64.b64encode(key.encode()).decode(), "value": "dg=="})
            assert "error" not in response, response
            waits[key] = time.monotonic() - began

    with ThreadPoolExecutor(WRITERS) as pool:
        writers = [pool.submit(write, writer) for writer in range(WRITERS)]
        try:
            for change in CHANGES:
                subprocess.run([os.environ["CONSORT"], "stack", "set", *change.split(), "--home", consort.folder / "b"], check=True)
                goal = len(waits) + PUTS_BETWEEN_CHANGES
                wait_until("the writers continue", lambda: len(waits) >= goal or any(writer.done() for writer in writers))
        finally:
            done.set()
    for writer in writers:
        writer.result()
    return waits
