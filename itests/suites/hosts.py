"""Hosts in network namespaces, and an observer that asks the kernel which of them hold the service."""
import contextlib
import os
import signal
import subprocess
import threading
import time
from pathlib import Path

from suites.clusters import wait_until


def sh(command):
    result = subprocess.run(["bash", "-ec", command], capture_output=True, text=True, timeout=120)
    assert result.returncode == 0, f"{command}: {result.stdout}{result.stderr}"
    return result.stdout


def processes(name=None):
    """Yields the ID and the network namespace of each process. A frozen process counts, and a zombie does not."""
    for pid in filter(str.isdigit, os.listdir("/proc")):
        with contextlib.suppress(FileNotFoundError, ProcessLookupError, PermissionError), open(f"/proc/{pid}/comm", "rb", 0) as comm:
            if name in (None, comm.read(32).decode().strip()):
                yield int(pid), os.readlink(f"/proc/{pid}/ns/net")


def send(how, *pids):
    for pid in pids:
        with contextlib.suppress(ProcessLookupError):
            os.kill(pid, how)


def child(pid):
    return int(Path(f"/proc/{pid}/task/{pid}/children").read_text())


class Host:
    def __init__(self, name, number, folder):
        self.name, self.ip, self.folder = name, f"10.0.0.{number}", folder / name
        self.folder.mkdir()
        self.anchor = subprocess.Popen(["unshare", "--net", "--uts", "sh", "-c", "echo; exec sleep inf"], stdout=subprocess.PIPE)
        self.anchor.stdout.readline()
        self.network = os.readlink(f"/proc/{self.anchor.pid}/ns/net")
        self.enter = f"nsenter -t {self.anchor.pid} --net --uts"
        sh(f"ip link add to-{name} up master switch type veth peer eth0 netns {self.anchor.pid}")
        self.run("ip link set lo up", "ip link set eth0 up", f"ip address add {self.ip}/24 dev eth0",
                 f"ip address add fd00::{number}/64 dev eth0 nodad")

    def run(self, *commands):
        return sh("\n".join(f"{self.enter} {command}" for command in commands))

    def start(self, log, command):
        return subprocess.Popen(["bash", "-c", f"exec {self.enter} {command} >>{log}.log 2>&1"], cwd=self.folder)

    def pids(self, name=None):
        return [pid for pid, network in processes(name) if network == self.network and pid != self.anchor.pid]

    def has_address(self):
        tables = Path(f"/proc/{self.anchor.pid}/net")
        return b" 10.0.0.50\n" in (tables / "fib_trie").read_bytes() or b"fd%030x" % 0x50 in (tables / "if_inet6").read_bytes()

    def cut(self, incoming=True, outgoing=True):
        for port in ["oifname"] * incoming + ["iifname"] * outgoing:
            sh(f"nft add rule bridge faults {port}s {port} to-{self.name} drop")

    def power_off(self):
        self.cut()
        self.kill_all()

    def kill_all(self):
        wait_until("all processes are dead", lambda: send(signal.SIGKILL, *self.pids()) or not self.pids())
        self.run("ip address flush to 10.0.0.50", "ip address flush to fd00::50")

    def heal(self):
        sh(f"nft flush table bridge faults; ip link set to-{self.name} up")
        send(signal.SIGCONT, *self.pids())


@contextlib.contextmanager
def hosts_named(names, folder):
    """Creates hosts with these names. The caller's network namespace contains the switch, and acts as the client."""
    sh("""ip link add switch address 02:00:00:00:00:09 up type bridge mcast_snooping 0
          ip address add 10.0.0.9/24 dev switch
          ip address add fd00::9/64 dev switch nodad
          nft add table bridge faults
          nft 'add chain bridge faults iifnames { type filter hook prerouting priority 0; }'
          nft 'add chain bridge faults oifnames { type filter hook postrouting priority 0; }'""")
    hosts = [Host(name, number, folder) for number, name in enumerate(names, 1)]
    try:
        yield hosts
    finally:
        for host in hosts:
            host.kill_all()
            sh(f"ip link delete to-{host.name}")
            host.anchor.kill()
        sh("ip link delete switch; nft delete table bridge faults")


class Observer(threading.Thread):
    """Samples every 10 ms which hosts have the address or a process of this name."""

    def __init__(self, hosts, daemon_name):
        super().__init__(daemon=True)
        self.hosts, self.daemon_name = hosts, daemon_name
        self.samples, self.overlaps, self.longest_gap, self.is_done = 0, 0, 0, False

    def __enter__(self):
        self.start()
        return self

    def __exit__(self, *failure):
        assert self.is_alive(), "the observer has failed"
        self.is_done = True
        self.join()

    def holders(self):
        networks = {network for _, network in processes(self.daemon_name)}
        return {host for host in self.hosts if host.network in networks or host.has_address()}

    def run(self):
        os.setpriority(os.PRIO_PROCESS, self.native_id, -20)
        last = time.monotonic()
        while not self.is_done:
            holders = self.holders()
            # A sample is not atomic, so an overlap counts only if the same two hosts are also holders in a second
            # sample.
            self.overlaps += len(holders) > 1 and len(holders & self.holders()) > 1
            self.samples += 1
            time.sleep(0.01 - time.monotonic() % 0.01)
            self.longest_gap, last = max(self.longest_gap, time.monotonic() - last), time.monotonic()
