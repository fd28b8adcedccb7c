"""Shared code for the tests of the guides: a guide's commands, clients that write, and faults of the store."""
import itertools
import os
import re
import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import threading
import time
import traceback
from contextlib import contextmanager
from pathlib import Path

from suites.clusters import Consort, Etcd, wait_until

ROOT = Path(__file__).resolve().parents[2]


class Guide:
    """Runs the commands of a page. A command that ends with '2>>NAME.log &' starts the server NAME."""

    def __init__(self, page, folder):
        self.folder, self.exports, self.servers = folder, "", {}
        text = (ROOT / "docs/guide" / page).read_text()
        # A section includes its subsections, which can also be followed by their own headings.
        self.sections = dict(section.split("\n", 1) for section in re.split(r"\n###+ ", text)[1:] + text.split("\n## "))
        self.export(f"export PATH={shlex.quote(str(Path(os.environ['CONSORT']).parent))}:$PATH TMPDIR={shlex.quote(str(folder))}")

    def export(self, command):
        self.exports += command + "\n"

    def follow(self, *headings):
        """Runs the commands under these headings, except those that start a server that is already running."""
        for heading in headings:
            block = re.search(r"```sh\n(.*?)```", self.sections[heading], re.DOTALL)[1]
            for command in block.replace("\\\n", "").splitlines():
                if command.startswith("export "):
                    self.export(command)
                elif not (server := re.search(r"2>>(\w+)\.log &$", command)):
                    self.run(command)
                elif server[1] not in self.running():
                    self.servers[server[1]] = subprocess.Popen(
                        ["bash", "-c", f"{self.exports}exec {command[:-1]} >&2"], cwd=self.folder)

    def run(self, command):
        result = subprocess.run(["bash", "-ec", self.exports + command], cwd=self.folder, capture_output=True, text=True, timeout=180)
        assert result.returncode == 0, f"{command}: {result.stdout}{result.stderr}"
        return result.stdout

    def running(self):
        return [name for name, process in self.servers.items() if process.poll() is None]

    def kill(self, *names):
        for name in names:
            self.servers[name].kill()
            self.servers[name].wait()


class GuideStore(Consort):
    """The nodes that a guide starts."""

    def __init__(self, guide):
        super().__init__(guide.folder)
        self.guide, self.folder = guide, guide.folder / "store"

    def start(self):
        self.guide.follow("Start the store")


class Writers:
    """Clients that call write(number) with numbers that never repeat. A write that returns is acknowledged."""

    def __init__(self, count, write):
        self.count, self.write = count, write
        self.numbers, self.acknowledged, self.failures = itertools.count(), [], []
        self.slowest_seconds, self.is_writing = 0, False

    @contextmanager
    def during(self, fault, results):
        """Writes before, during and after a fault, and adds a line to the results."""
        before = len(self.acknowledged)
        self.failures, self.slowest_seconds, self.is_writing = [], 0, True
        threads = [threading.Thread(target=self.loop) for _ in range(self.count)]
        for thread in threads:
            thread.start()
        try:
            self.await_progress()
            yield
            self.await_progress()
        finally:
            self.is_writing = False
            for thread in threads:
                thread.join()
        total = len(self.acknowledged) - before + len(self.failures)
        results[fault] = f"{len(self.failures):,} of {total:,} failed; slowest {self.slowest_seconds:.1f} s"
        print(f"{fault}: {results[fault]}", *sorted(set(self.failures))[:3], sep="\n  ")

    def await_progress(self):
        target = len(self.acknowledged) + 200
        wait_until("200 more writes are acknowledged", lambda: len(self.acknowledged) >= target)

    def loop(self):
        while self.is_writing:
            number, began = next(self.numbers), time.monotonic()
            try:
                self.write(number)
                self.acknowledged.append(number)
            except Exception as failure:
                self.failures.append(repr(failure)[:300])
                time.sleep(0.1)
            self.slowest_seconds = max(time.monotonic() - began, self.slowest_seconds)


class Endpoint(threading.local):
    """A client of an HTTP server, with one connection for each thread. It never retries a request."""

    def __init__(self, connect, headers):
        self.connection, self.headers, self.last_request = connect(), headers, 0

    def request(self, method, path, body=None):
        # Reconnects after a pause, because servers close idle connections. A filer of SeaweedFS does so after 10 s.
        if time.monotonic() - self.last_request > 5:
            self.connection.close()
        self.last_request = time.monotonic()
        try:
            self.connection.request(method, path, body, self.headers)
            response = self.connection.getresponse()
            content = response.read()
            assert response.status < 300, f"status {response.status}: {content[:250]}"
            return content
        except Exception:
            self.connection.close()
            raise


def rolling_restart(store, writers, results):
    """Restarts the store's nodes one at a time under load. With etcd as the store, failed writes are reported but do
    not fail the test.
    """
    with writers.during("rolling restart", results):
        leader = store.leader()
        for number in range(leader, leader + 3):
            store.kill(number % 3, signal.SIGTERM)
            writers.await_progress()
            store.restart()
            writers.await_progress()
    assert isinstance(store, Etcd) or not writers.failures, f"the rolling restart failed requests: {writers.failures[:3]}"


def main(name, page, test):
    """Calls test(guide, store, results) for each store on the command line, or for both."""
    stores = {"consort": GuideStore, "etcd": lambda guide: Etcd(guide.folder, Consort.PORTS)}
    if not set(sys.argv[1:]) <= set(stores):
        sys.exit(f"usage: .ci/outside {name} [consort] [etcd]")
    summary, has_failed = [], False
    for kind in sys.argv[1:] or stores:
        guide = Guide(page, Path(tempfile.mkdtemp(prefix=f"consort-{name}-")))
        store, results, began = stores[kind](guide), {}, time.monotonic()
        try:
            try:
                test(guide, store.__enter__(), results)
            finally:
                guide.kill(*guide.running())
                store.__exit__()
            shutil.rmtree(guide.folder)
            results["passed"] = f"{time.monotonic() - began:.0f} s"
        except Exception as failure:
            traceback.print_exc()
            results["FAILED"], has_failed = f"see {guide.folder}: {str(failure)[:800]}", True
        summary += [f"{name} on {store.name}: {what}: {result}" for what, result in results.items()]
    print("\n".join(summary))
    sys.exit(has_failed)
