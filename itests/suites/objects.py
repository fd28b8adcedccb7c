#!/usr/bin/env python3
"""Three plain JVMs use a lock and a map while they are paused, killed and cut off. Start it with '.ci/outside objects [PART...]'.

  bank      deposits that use only lock, get and put. None may be lost
  history   get, containsKey, size, put and remove, which must be linearizable

A part runs on ring and on quorum; 'bank:ring' selects one. SEED repeats the schedule of faults.
"""
import collections
import itertools
import os
import random
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
from collections.abc import Iterable
from pathlib import Path
from typing import NamedTuple

from suites.clusters import wait_until
from suites.histories import WRITES, Call, check_examples, unlinearizable, wrong_deposits
from suites.hosts import Host, hosts_named

DISTRIBUTION = Path(os.environ["CONSORT"]).resolve().parents[1]
LIBRARIES = f"{DISTRIBUTION}/bundles/3/*:{DISTRIBUTION}/lib/*"
JVM = "java -Xmx128m -XX:TieredStopAtLevel=1 -XX:+UseSerialGC"
LOGGING = """<configuration>
<appender name="log" class="ch.qos.logback.core.ConsoleAppender"><encoder><pattern>%d %level %msg%n</pattern></encoder></appender>
<root level="info"><appender-ref ref="log"/></root>
</configuration>"""

CHECKS = {"bank": wrong_deposits, "history": unlinearizable}
CLIENTS = {"bank": ("teller1", "teller2"), "history": ("writer", "reader1", "reader2")}
# Longer than a silent member keeps its locks by default.
LONG_SECONDS = 16
# How many calls of each client must succeed before the first fault, and after each.
PROGRESS_CALLS = 10


class Fault(NamedTuple):
    """The victim's held thread makes its next call during the fault, or late: when its member is back, so that only a fence stops it."""

    kind: str
    seconds: float
    resumes_late: bool = False


class Member:
    """Runs ObjectClients.java on a host, and collects its calls. Times are those of the monotonic clock, which all hosts share."""

    def __init__(self, host: Host, command: str) -> None:
        self.host, self.command = host, command
        self.calls: list[Call] = []
        self.successes: collections.Counter[str] = collections.Counter()

    def start(self, seed: int) -> None:
        self.is_held = False
        with open(self.host.folder / "member.log", "a") as log:
            self.process = subprocess.Popen(f"{self.host.enter} {self.command} {seed}".split(), cwd=self.host.folder, text=True,
                                            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log)
        self.collector = threading.Thread(target=self.collect, args=[self.process.stdout], daemon=True)
        self.collector.start()

    def collect(self, lines: Iterable[str]) -> None:
        running: dict[str, Call] = {}
        # A kill can truncate the last line. Its call then has an unknown outcome, or was never made.
        for line in itertools.takewhile(lambda line: line.endswith("\n"), lines):
            nanos, thread, event, *words = line.split()
            if event == "call":
                method, key, value = words
                running[thread] = Call(f"{self.host.name} {thread}", method, key, value, int(nanos) / 1e9)
                self.calls.append(running[thread])
            elif event in ("held", "resumed"):
                self.is_held = event == "held"
            else:
                call = running.pop(thread)
                call.ended, call.result, call.outcome = int(nanos) / 1e9, " ".join(words), event
                self.successes[thread] += event == "ok"

    def tell(self, command: str) -> None:
        print(command, file=self.process.stdin, flush=True)

    def kill(self) -> None:
        assert self.process.poll() is None, f"{self.host.name} has exited by itself"
        self.process.kill()
        self.process.wait()
        self.collector.join()


class Run:
    def __init__(self, hosts: list[Host], workload: str, protocol: str, classes: Path, seed: int) -> None:
        self.workload, self.name, self.random = workload, f"{workload}:{protocol}", random.Random(f"{seed} {workload} {protocol}")
        seeds = ",".join(f"{host.ip}:7800" for host in hosts)
        self.members = [Member(host, f"{JVM} -cp {classes}:{LIBRARIES} ObjectClients {host.name} {host.ip} {seeds} {protocol} {workload}")
                        for host in hosts]

    def calls(self) -> list[Call]:
        return sorted((call for member in self.members for call in member.calls), key=lambda call: call.began)

    def writes_since(self, moment: float, victim: Member) -> int:
        return sum(call.began > moment and call.outcome == "ok" and call.method in WRITES
                   for member in self.members if member is not victim for call in member.calls)

    def await_progress(self) -> None:
        for member, before in [(member, member.successes.copy()) for member in self.members]:
            for client in CLIENTS[self.workload]:
                wait_until(f"{member.host.name} {client} makes progress", lambda: member.successes[client] >= before[client] + PROGRESS_CALLS)

    def schedule(self) -> list[tuple[Fault, Member]]:
        """Returns the faults with their victims. Each member has its turn, so the leader is among them."""
        seconds, is_bank = self.random.uniform, self.workload == "bank"
        faults = [Fault("pause", seconds(1, 3)), Fault("pause", seconds(3, 10), resumes_late=is_bank), Fault("cut", seconds(1, 10)),
                  Fault("kill", seconds(0, 2)), Fault(self.random.choice(["pause", "cut"]), LONG_SECONDS, resumes_late=is_bank)]
        self.random.shuffle(faults)
        return list(zip(faults, itertools.cycle(self.random.sample(self.members, len(self.members)))))

    def inject(self, fault: Fault, victim: Member) -> None:
        """Injects a fault while a thread of the victim holds the lock, or is about to read."""
        victim.tell("hold")
        wait_until(f"a thread of {victim.host.name} is held", lambda: victim.is_held)
        {"pause": lambda: victim.process.send_signal(signal.SIGSTOP), "cut": victim.host.cut, "kill": victim.kill}[fault.kind]()
        began, is_long = time.monotonic(), fault.seconds == LONG_SECONDS
        if is_long:
            time.sleep(fault.seconds)
            wait_until("the other members write", lambda: self.writes_since(began, victim) >= PROGRESS_CALLS)
        if fault.kind != "kill" and not fault.resumes_late:
            victim.tell("resume")
            wait_until("the held thread resumes, unless it is paused", lambda: fault.kind == "pause" or not victim.is_held)
        time.sleep(0.5 if is_long else fault.seconds)
        print(f"objects: {self.name}: {fault.kind} of {victim.host.name} from {began:.1f} s, for {time.monotonic() - began:.1f} s;"
              f" the others wrote {self.writes_since(began, victim)} times")
        if fault.kind == "kill":
            victim.start(self.random.getrandbits(32))
        before = victim.successes.total()
        victim.host.heal()
        if fault.resumes_late:
            time.sleep(1)
            # After a short fault, the held thread may still keep the victim's other thread from the lock.
            wait_until(f"{victim.host.name} has rejoined", lambda: not is_long or victim.successes.total() > before)
            victim.tell("resume")

    def perform(self) -> None:
        for member in self.members:
            member.start(self.random.getrandbits(32))
        self.await_progress()
        for fault in self.schedule():
            self.inject(*fault)
            self.await_progress()
        for member in self.members if self.workload == "bank" else []:
            member.tell("audit")
            wait_until(f"{member.host.name} has read the account", lambda: member.successes["main"])
        for member in self.members:
            member.kill()


def passes(workload: str, protocol: str, classes: Path, seed: int) -> bool:
    folder = classes.with_name(f"{workload}-{protocol}")
    folder.mkdir()
    faults = []
    with hosts_named("abc", folder) as hosts:
        run = Run(hosts, workload, protocol, classes, seed)
        try:
            run.perform()
        except AssertionError as error:
            faults.append(f"the run did not finish: {error}")
    calls = run.calls()
    (folder / "calls.txt").write_text("".join(f"{call}\n" for call in calls))
    faults += [f"unexpected exception: {call}" for call in calls if call.outcome == "error"] or CHECKS[workload](calls)
    outcomes = collections.Counter(call.outcome for call in calls)
    print(f"objects: {run.name}: {outcomes['ok']} calls succeeded, {outcomes['refused']} were refused, {outcomes['unknown']} are unknown")
    print(f"objects: {run.name}: " + (f"FAILED, faults: {len(faults)}" if faults else "passed"), *faults[:5], sep="\n    ")
    return not faults


def main(parts: list[str]) -> None:
    known = list(itertools.product(CHECKS, ("ring", "quorum")))
    selections = [[run for run in known if part in (run[0], ":".join(run))] for part in parts or CHECKS]
    if not all(selections):
        sys.exit(__doc__)
    check_examples()
    seed, folder = int(os.environ.get("SEED", random.getrandbits(32))), Path(tempfile.mkdtemp(prefix="consort-objects-"))
    print(f"objects: SEED={seed}; if a run fails, its logs and calls stay in {folder}")
    classes = folder / "classes"
    subprocess.run(["javac", "-proc:none", "-cp", LIBRARIES, "-d", classes, Path(__file__).with_name("ObjectClients.java")], check=True)
    (classes / "logback.xml").write_text(LOGGING)
    if not all([passes(workload, protocol, classes, seed) for workload, protocol in dict.fromkeys(itertools.chain(*selections))]):
        sys.exit(1)
    shutil.rmtree(folder)


if __name__ == "__main__":
    main(sys.argv[1:])
