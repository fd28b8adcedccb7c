"""Containers that the tests of this folder start and type into.

The tests' arguments are a Maven repository in which this checkout is installed, and the name of its build directories.
"""
import os
import random
import re
import signal
import socket
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator
from pathlib import Path

KARAF = "4.4.8"
ROOT = Path(__file__).resolve().parents[2]
REPOSITORY, TARGET = sys.argv[1:]
DIST = next((ROOT / "distribution" / TARGET).glob("consort-*/bin")).parent
OSGI = ROOT / "distribution/container/osgi" / TARGET / "consort-osgi"
WORK = Path(tempfile.mkdtemp(prefix="consort-containers-"))
MAVEN = f"mvn -B -q -Dmaven.repo.local={REPOSITORY}"
STEPS = dict(re.findall(r"<!-- (\S+) -->\n```\w*\n(.*?)```", (ROOT / "docs/operations/other-containers.md").read_text(), re.DOTALL))
os.environ.update(CONSORT_OSGI=str(OSGI), LOAD=str(WORK), TERM="dumb", JDK_JAVA_OPTIONS="-XX:TieredStopAtLevel=1")


def sh(script: str, folder: Path = WORK, **variables: str) -> None:
    done = subprocess.run(["sh", "-ec", script], cwd=folder, env=os.environ | variables, capture_output=True, text=True, timeout=600, check=False)
    assert done.returncode == 0, script + "\n" + done.stdout + done.stderr


def until(what: str, holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + 120
    while not holds():
        assert time.monotonic() < deadline, "not within 120 s: " + what
        time.sleep(0.3)


def free_ports() -> Iterator[str]:
    for port in random.sample(range(10000, 32000), 1000):
        with socket.socket() as probe:
            if probe.connect_ex(("127.0.0.1", port)) != 0:
                yield str(port)


PORTS = free_ports()


class Container:
    def __init__(self, name: str, etc: str, deploy: str, cache: str, command: str) -> None:
        self.name, self.home, self.command = name, WORK / name, command
        self.etc, self.deploy, self.cache = self.home / etc, self.home / deploy, self.home / cache
        self.group = self.etc / "org.consort.group-main.cfg"
        self.output = WORK / f"{name}.out"
        self.port = next(PORTS)
        self.process = None
        self.user_group = None
        self.home.mkdir(exist_ok=True)

    def start(self) -> None:
        with self.output.open("a") as out:
            self.process = subprocess.Popen(["sh", "-c", "exec " + self.command], cwd=self.home, env=os.environ | {"KARAF_EXEC": "exec"},
                                            stdin=subprocess.PIPE, stdout=out, stderr=out, text=True, start_new_session=True, group=self.user_group)

    def kill(self) -> None:
        if self.process and self.process.poll() is None:
            os.killpg(self.process.pid, signal.SIGKILL)
            self.process.wait()

    def type(self, lines: str) -> str:
        """Runs commands in the container's own shell, and returns the output."""
        if self.name == "ours":
            return subprocess.run([DIST / "bin/consort", "shell", "--home", self.home, lines],
                                  capture_output=True, text=True, timeout=120, check=False).stdout
        offset, mark = self.output.stat().st_size, time.monotonic_ns()
        print(f'{lines.strip()}\necho "end" "{mark}"', file=self.process.stdin, flush=True)

        def said() -> str:
            return self.output.read_bytes()[offset:].decode(errors="replace")

        until(f"{self.name} answers {lines}", lambda: f"end {mark}" in said())
        return said()

    def shows(self, command: str, pattern: str) -> None:
        until(f"'{command}' shows {pattern} at {self.name}", lambda: re.search(pattern, self.type(command)))

    def set(self, key: str, value: str) -> None:
        sh(f"sed 's/^{key} *=.*/{key} = {value}/' {self.group} >next; mv next {self.group}")

    def keys(self, outcome: str) -> list[str]:
        notes = WORK / f"{self.name}.load"
        return re.findall(rf"(\S+) {outcome}\n", notes.read_text()) if notes.exists() else []
