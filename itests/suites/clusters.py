"""Clusters of three etcd or Consort nodes on the loopback address."""
import json
import os
import shutil
import signal
import subprocess
import time
import urllib.error
import urllib.request
from pathlib import Path


def wait_until(what, condition, seconds=120):
    deadline = time.monotonic() + seconds
    while not (result := condition()):
        if time.monotonic() > deadline:
            raise AssertionError(f"waited {seconds} s until {what}")
        time.sleep(0.05)
    return result


def post(endpoint, path, body, seconds=30):
    request = urllib.request.Request(f"http://{endpoint}/v3/{path}", json.dumps(body).encode())
    try:
        return json.load(urllib.request.urlopen(request, timeout=seconds))
    except urllib.error.HTTPError as error:
        return {"status": error.code, "error": json.load(error)["error"]}


class Cluster:
    def __init__(self, folder, ports):
        self.folder, self.ports = folder, ports
        self.endpoints = [f"127.0.0.1:{port}" for port in ports]
        self.env = {**os.environ, "ETCDCTL_API": "3", "ETCDCTL_ENDPOINTS": ",".join(self.endpoints)}

    def __enter__(self):
        self.folder.mkdir()
        self.restart()
        return self

    def __exit__(self, *failure):
        for number in range(3):
            if self.is_running(number):
                self.kill(number)

    def restart(self):
        """Starts the members that don't run."""
        self.start()
        health = ["etcdctl", "endpoint", "health"]
        wait_until(f"{self.name} is healthy", lambda: subprocess.run(health, env=self.env, capture_output=True).returncode == 0)

    def leader(self):
        statuses = [post(endpoint, "maintenance/status", {}) for endpoint in self.endpoints]
        return next(number for number, status in enumerate(statuses) if status.get("leader") == status["header"]["member_id"])

    def is_running(self, number):
        try:
            with open(f"/proc/{self.pid(number)}/stat") as stat:
                fields = stat.read().rpartition(") ")[2].split()
                # A zombie keeps its ports until its other threads have ended.
                return fields[0] != "Z" or int(fields[17]) > 1
        except (FileNotFoundError, ProcessLookupError, KeyError):
            return False

    def cpu_seconds(self):
        ticks = 0
        for number in range(3):
            with open(f"/proc/{self.pid(number)}/stat") as stat:
                ticks += sum(map(int, stat.read().rpartition(") ")[2].split()[11:13]))
        return ticks / os.sysconf("SC_CLK_TCK")

    def kill(self, number, how=signal.SIGKILL):
        os.kill(self.pid(number), how)
        wait_until("a member has died", lambda: not self.is_running(number))


class Etcd(Cluster):
    name = "etcd"

    def __init__(self, folder, ports=(2479, 22479, 32479)):
        super().__init__(folder / "etcd", ports)
        self.peers = [f"http://127.0.0.1:{port + 1}" for port in ports]
        self.processes = {}

    def identity(self, number):
        return [f"--name=m{number}", f"--data-dir={self.folder}/{number}", f"--initial-advertise-peer-urls={self.peers[number]}",
                "--initial-cluster=" + ",".join(f"m{i}={peer}" for i, peer in enumerate(self.peers))]

    def start(self):
        for number, endpoint in enumerate(self.endpoints):
            if not self.is_running(number):
                with open(self.folder / f"{number}.log", "a") as log:
                    self.processes[number] = subprocess.Popen(
                        ["etcd", *self.identity(number), f"--listen-peer-urls={self.peers[number]}",
                         f"--listen-client-urls=http://{endpoint}", f"--advertise-client-urls=http://{endpoint}"], stderr=log)

    def restore(self, backup):
        for number in range(3):
            self.kill(number)
            shutil.rmtree(self.folder / str(number))
            subprocess.run(["etcdctl", "snapshot", "restore", backup, *self.identity(number)], check=True, capture_output=True)
        self.restart()

    def pid(self, number):
        return self.processes[number].pid


class Consort(Cluster):
    name = "Consort"
    PORTS = (2379, 22379, 32379)

    def __init__(self, folder):
        super().__init__(folder / "consort", self.PORTS)

    def start(self):
        subprocess.run([os.environ["CONSORT"], "etcd", "--folder", self.folder], check=True, stdout=subprocess.DEVNULL)

    def pid(self, number):
        return int((self.folder / "abc"[number] / "run/consort.pid").read_text())
