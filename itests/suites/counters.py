"""Containers on separate hosts that form one durable group and one in-memory group, and clients that increment counters
in both groups and check the values that they read.
"""
import base64
import collections
import concurrent.futures
import contextlib
import http.client
import os
import random
import socket
import subprocess
import threading
import time
from pathlib import Path

from suites.clusters import post, wait_until
from suites.hosts import hosts_named, sh

DURABLE, MEMORY = "main", "cache"
KINDS = ("database", "memory", "control", "equilibrium", "counter", "lock")


class Container:
    def __init__(self, host, distribution):
        self.host, self.name, self.distribution, self.home = host, host.name, distribution, host.folder / "home"
        self.has_voter_restarted = False

    def create(self, hosts, secrets, counters):
        seeds = ",".join(f"{host.ip}:7800" for host in hosts)
        self.run(f"create --name {self.name} --seeds {seeds} --secrets {secrets}")
        etc = self.home / "etc"
        durable = etc / f"org.consort.group-{DURABLE}.cfg"
        shared = durable.read_text()
        (etc / f"org.consort.group-{MEMORY}.cfg").write_text(shared.replace(f"name = {DURABLE}", f"name = {MEMORY}"))
        # A small log, so that it is compacted many times.
        durable.write_text(f"{shared}\nprotocol = quorum\nquorum.storage = durable\nstorage.log.bytes = 1048576\npolicy = static\n"
                           f"static.members = {','.join(host.name for host in hosts)}\n")
        (etc / "org.consort.transport.tcp-main.cfg").write_text(f"bind = {self.host.ip}\nport = 7800\n")
        (etc / "org.consort.etcd.cfg").write_text(f"host = {self.host.ip}\nanonymous = true\n")
        # Disables the optimizing JIT compiler, which would take CPU time from the other nodes after each restart.
        (etc / "jvm.options").write_text("-Xms256m -Xmx256m -XX:+AlwaysPreTouch -XX:TieredStopAtLevel=1\n")
        sh(f"mkdir -p {self.home}/deploy; cp {counters} {self.home}/deploy/")

    def command(self, arguments):
        return f"{self.distribution}/bin/consort {arguments} --home {self.home}"

    def run(self, arguments):
        return self.host.run(self.command(arguments))

    def start(self):
        self.host.start("start", self.command("start --wait 100s"))
        wait_until(f"{self.name} runs", lambda: self.ask("ping")[0] == "ok")

    def await_health(self):
        with concurrent.futures.ThreadPoolExecutor(1) as thread:
            status = thread.submit(self.run, "status --wait 100s")
            while not concurrent.futures.wait([status], timeout=0.2).done:
                self.dismiss_overwritten_entries()
            status.result()

    def dismiss_overwritten_entries(self):
        """Deletes the files of overwritten entries if their warning is expected.

        A node can't tell that all disks are intact, so it warns if a voter restarts around the time that a leader overwrites
        entries: see "Damaged disks" in voters.md. The clients still check that no acknowledged write is lost.
        """
        files = list(self.home.glob("data/log-*/overwritten-*.review")) if self.has_voter_restarted else []
        for file in files:
            print(f"{self.name} warns of overwritten entries after a restart; deleting {file.name}")
            file.unlink()

    def pid(self):
        return int((self.home / "run/consort.pid").read_text())

    def ask(self, request):
        """Returns the outcome and the rest of the response: see Counters.java."""
        try:
            connection = socket.create_connection((self.host.ip, 7000), timeout=1)
        except OSError as error:
            return "refused", repr(error)
        with connection:
            try:
                connection.settimeout(30)
                connection.sendall(request.encode() + b"\n")
                outcome, _, rest = connection.makefile().read().partition(" ")
                return outcome or "unknown", rest
            except OSError as error:
                return "unknown", repr(error)

    def count(self, group, kind, slot, delta):
        if kind != "etcd":
            return self.ask(f"{group} {kind} {slot} {delta}")
        # The version of a key counts its puts.
        key = base64.b64encode(b"slot-%d" % slot).decode()
        try:
            response = post(f"{self.host.ip}:2379", "kv/put" if delta else "kv/range", {"key": key})
        except (OSError, ValueError, http.client.HTTPException) as error:
            return "refused" if isinstance(getattr(error, "reason", None), ConnectionRefusedError) else "unknown", repr(error)
        return ("unknown", response) if "error" in response else ("ok", response.get("kvs", [{}])[0].get("version", 0))


class Client(threading.Thread):
    """Adds 1 to a counter at one node, and reads it at another.

    A read must include every acknowledged addition and all that an earlier read included, and nothing but additions that were
    not refused. After an unknown outcome, the client takes the next counter, so that the uncertain addition can't mask the loss of another.
    """

    PAUSE_SECONDS = 0.2

    def __init__(self, containers, group, kind):
        super().__init__(daemon=True, name=f"{group} {kind}")
        self.containers, self.group, self.kind = containers, group, kind
        self.bounds = [[0, 0]]
        self.outcomes, self.latencies, self.violations = collections.Counter(), [], []
        self.last_failure, self.stopping, self.writing = None, threading.Event(), threading.Lock()

    def run(self):
        while not self.stopping.wait(self.PAUSE_SECONDS):
            with self.writing:
                self.add(random.choice(self.containers))
            self.read(random.choice(self.containers), random.choice([len(self.bounds) - 1, random.randrange(len(self.bounds))]))

    def add(self, container):
        began, bounds = time.monotonic(), self.bounds[-1]
        outcome, rest = container.count(self.group, self.kind, len(self.bounds) - 1, 1)
        self.outcomes[outcome] += 1
        if outcome == "ok":
            self.latencies.append(time.monotonic() - began)
            self.bounds[-1] = [bounds[0] + 1, bounds[1] + 1]
        else:
            self.last_failure = rest
        if outcome == "unknown":
            bounds[1] += 1
            self.bounds.append([0, 0])

    def read(self, container, slot):
        outcome, rest = container.count(self.group, self.kind, slot, 0)
        least, most = self.bounds[slot]
        if outcome != "ok":
            self.last_failure = rest
        elif least <= int(rest) <= most:
            self.bounds[slot][0] = int(rest)
        else:
            self.violations.append(f"{time.strftime('%T')} {self.name}: a write was {'lost' if int(rest) < least else 'repeated'}:"
                                   f" counter {slot} is {rest} at {container.name}, not {least} to {most}")
        return outcome == "ok"


class Deployment:
    def __init__(self, containers):
        self.containers = containers
        self.clients = [Client(containers, group, kind) for group in (DURABLE, MEMORY) for kind in KINDS]
        self.clients.append(Client(containers, DURABLE, "etcd"))

    def await_service(self):
        """Waits until all nodes are healthy, and each client has written again."""
        for container in self.containers:
            container.await_health()
        for client, before in [(client, client.outcomes["ok"]) for client in self.clients]:
            try:
                wait_until(f"{client.name} writes", lambda: client.outcomes["ok"] > before)
            except AssertionError as error:
                raise AssertionError(f"{error}: {client.last_failure}") from None
        self.check()

    @contextlib.contextmanager
    def without_writes(self):
        """Pauses the clients' writes during an action that may lose the latest writes."""
        with contextlib.ExitStack() as paused:
            for client in self.clients:
                paused.enter_context(client.writing)
            yield

    def check(self):
        violations = [violation for client in self.clients for violation in client.violations]
        assert not violations, "\n".join(violations[:10])

    def finish(self):
        """Stops the clients, and reads every counter at every node."""
        self.await_service()
        for client in self.clients:
            client.stopping.set()
        for client in self.clients:
            client.join()
        self.read_all()
        outcomes = sum((client.outcomes for client in self.clients), collections.Counter())
        return f"{outcomes['ok']} writes acknowledged, {outcomes['refused']} refused, {outcomes['unknown']} unknown; none lost or repeated"

    def read_all(self):
        for client in self.clients:
            for container in self.containers:
                for slot in range(len(client.bounds)):
                    wait_until(f"{client.name} reads at {container.name}", lambda: client.read(container, slot))
        self.check()


def build_counters(distribution, folder):
    (folder / "manifest").write_text("Bundle-ManifestVersion: 2\nBundle-SymbolicName: counters\nBundle-Activator: counters.Counters\n"
                                     "DynamicImport-Package: org.consort,org.consort.*,org.osgi.*\n")
    jars = ":".join(map(str, [*distribution.glob("lib/*.jar"), *distribution.glob("bundles/*/consort-*.jar")]))
    subprocess.run(["javac", "-proc:none", "-nowarn", "-cp", jars, "-d", folder / "classes", Path(__file__).with_name("Counters.java")], check=True)
    sh(f"cd {folder}; jar -cfm counters.jar manifest -C classes .")
    return folder / "counters.jar"


@contextlib.contextmanager
def deployment(distribution, folder, names):
    """Sets up the hosts and their containers. Each node gets its own copy of the distribution."""
    counters, secrets = build_counters(distribution, folder), folder / "secrets"
    secrets.touch(0o600)
    secrets.write_text(f"k1 = {base64.b64encode(os.urandom(32)).decode()}\n")
    with hosts_named(names, folder) as hosts:
        containers = [Container(host, host.folder / "consort") for host in hosts]
        for container in containers:
            sh(f"cp -a {distribution} {container.distribution}")
            container.create(hosts, secrets, counters)
            container.start()
        for container in containers:
            container.await_health()
        for group in DURABLE, MEMORY:
            outcome, why = containers[0].ask(f"create {group}")
            assert outcome == "ok", why
        running = Deployment(containers)
        for client in running.clients:
            client.start()
        try:
            running.await_service()
            yield running
        finally:
            for client in running.clients:
                client.stopping.set()
