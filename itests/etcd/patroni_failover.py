"""Patroni keeps its state in Consort, and replaces the primary of PostgreSQL while Consort members die."""
import glob
import json
import os
import shutil
import signal
import subprocess
import threading
import urllib.request
from pathlib import Path

from suites.clusters import Consort, wait_until

FAILOVERS = 5
NODES = range(3)
BIN = max(glob.glob("/usr/lib/postgresql/*/bin"), default="")


class Patroni:
    def __init__(self, folder, number, endpoints):
        self.home, self.port = folder / f"pg{number}", 8010 + number
        self.home.mkdir()
        api, address = f"127.0.0.1:{self.port}", f"127.0.0.1:{5440 + number}"
        (self.home / "patroni.yml").write_text(json.dumps({
            "scope": "test", "name": f"pg{number}", "etcd3": {"hosts": endpoints},
            "restapi": {"listen": api, "connect_address": api},
            # Without synchronous replication, PostgreSQL itself would lose the last commits.
            "bootstrap": {"dcs": {"ttl": 20, "loop_wait": 2, "retry_timeout": 8, "synchronous_mode": True,
                                  "synchronous_mode_strict": True, "postgresql": {"use_pg_rewind": True}},
                          "initdb": ["data-checksums", {"auth": "trust"}]},
            "postgresql": {"listen": address, "connect_address": address, "data_dir": f"{self.home}/data", "bin_dir": BIN,
                           "pgpass": f"{self.home}/pgpass", "parameters": {"unix_socket_directories": str(self.home)},
                           "authentication": {"superuser": {"username": "postgres"},
                                              "replication": {"username": "replicator", "password": "test"}}}}))
        shutil.chown(self.home, "postgres", "postgres")
        self.start()

    def start(self):
        with open(self.home / "patroni.log", "a") as log:
            self.process = subprocess.Popen(["patroni", "patroni.yml"], cwd=self.home, user="postgres", group="postgres",
                                            stdout=log, stderr=log)

    def has_role(self, role):
        try:
            return urllib.request.urlopen(f"http://127.0.0.1:{self.port}/{role}", timeout=5).status == 200
        except OSError:
            return False

    def kill(self):
        """Kills Patroni, and every process of its PostgreSQL."""
        self.process.kill()
        self.process.wait()
        for process in Path("/proc").glob("[0-9]*"):
            try:
                if os.readlink(process / "cwd") == f"{self.home}/data":
                    os.kill(int(process.name), signal.SIGKILL)
            except OSError:
                pass  # The process has already ended.


def sql(statement):
    connection = "host=127.0.0.1,127.0.0.1,127.0.0.1 port=5440,5441,5442 user=postgres target_session_attrs=read-write"
    return subprocess.run([f"{BIN}/psql", connection, "-Atc", statement], capture_output=True, text=True)


def insert(committed, stop):
    number = 0
    while not stop.wait(0.05):
        number += 1
        result = sql(f"insert into test values ({number})")
        # PostgreSQL warns if it has given up waiting for the standby.
        if result.returncode == 0 and not result.stderr:
            committed.append(number)


def fail_over(round_number, consort, nodes, committed):
    wait_until("both standbys run", lambda: sum(node.has_role("replica") for node in nodes) == 2, 300)
    wait_until("a standby is synchronous", lambda: any(node.has_role("synchronous") for node in nodes))
    before = len(committed)
    wait_until("rows are committed", lambda: len(committed) > before + 20)
    primary = next(node for node in nodes if node.has_role("primary"))
    primary.kill()
    consort.kill((consort.leader() + round_number % 2) % 3)
    wait_until("another node is primary", lambda: any(node.has_role("primary") for node in nodes))
    consort.restart()
    primary.start()


def run(folder):
    folder.chmod(0o755)
    committed, stop = [], threading.Event()
    with Consort(folder) as consort:
        # Patroni runs as another user than the nodes.
        for configuration in consort.folder.glob("*/etc/org.consort.etcd.cfg"):
            configuration.write_text(configuration.read_text() + "anonymous = true\n")
        nodes = [Patroni(folder, number, consort.endpoints) for number in NODES]
        writer = threading.Thread(target=insert, args=(committed, stop))
        try:
            wait_until("the table exists", lambda: sql("create table if not exists test (id int)").returncode == 0)
            writer.start()
            for number in range(FAILOVERS):
                fail_over(number, consort, nodes, committed)
            stop.set()
            writer.join()
            stored = {int(row) for row in sql("select id from test").stdout.split()}
        finally:
            stop.set()
            for node in nodes:
                node.kill()
    assert stored >= set(committed), f"committed rows were lost: {sorted(set(committed) - stored)}"
    return f"{FAILOVERS} failovers, each with a killed Consort member; all {len(committed)} committed rows are there"
