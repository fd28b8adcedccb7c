"""Clients that add to one counter at every pod, and checks of the clients' results and the pods' logs."""
import ctypes
import http.client
import json
import os
import re
import threading
import time
from collections import namedtuple
from contextlib import suppress
from datetime import datetime
from itertools import combinations

CLONE_NEWNET = 0x40000000

Write = namedtuple("Write", "began ended count pod")
Term = namedtuple("Term", "began ended pod")


class History:
    """Records the writes at all pods. It finds the pods in the nodes' files instead of the API server, so it also finds
    pods that Kubernetes has forgotten.
    """

    def __init__(self, lab, name, add):
        """add(address) adds 1 at a pod, and returns the new count."""
        self.lab, self.name, self.add = lab, name, add
        self.writes, self.unknown, self.since = [], 0, 0
        self.pods, self.lock, self.stopped = set(), threading.Lock(), threading.Event()
        self.watcher = threading.Thread(target=self.watch, daemon=True)
        self.watcher.start()

    def watch(self):
        while not self.stopped.wait(0.5):
            # A pod was deleted while its files were listed. The next pass sees the others.
            with suppress(FileNotFoundError):
                self.keep_logs()
                pods = set(self.running())
                new, self.pods = pods - self.pods, pods
                for pod in new:
                    threading.Thread(target=self.write_to, args=[pod], daemon=True).start()

    def keep_logs(self):
        """Keeps a hard link to each pod's log, because the kubelet deletes the log together with the pod."""
        for log in self.lab.glob(f"node*/log/pods/default_{self.name}-*/*/*.log"):
            _, pod, uid = log.parts[-3].split("_")
            kept = self.lab / "logs" / f"{pod}.{uid[:4]}.{log.name}"
            if not kept.exists():
                os.link(log, kept)

    def running(self):
        for result in self.lab.glob("node*/lib/cni/results/pods-*-eth0"):
            try:
                sandbox = json.loads(result.read_text())
                machine = int((result.parents[3] / "pid").read_text())
            except (FileNotFoundError, ValueError):
                # The pod is being created or deleted, or its machine is off.
                continue
            name = dict(sandbox["cniArgs"])["K8S_POD_NAME"]
            if name.startswith(self.name):
                yield name, sandbox["result"]["ips"][0]["address"].split("/")[0], machine

    def write_to(self, pod):
        """Keeps writing to one pod. The client runs on the pod's machine, so both sides of a partition have clients."""
        name, address, machine = pod
        with open(f"/proc/{machine}/ns/net") as network:
            assert ctypes.CDLL(None).setns(network.fileno(), CLONE_NEWNET) == 0
        while pod in self.pods and not self.stopped.wait(0.3):
            began = time.time()
            try:
                count = self.add(address)
                with self.lock:
                    self.writes.append(Write(began, time.time(), count, name))
            except ConnectionRefusedError:
                pass
            except (OSError, http.client.HTTPException):
                with self.lock:
                    self.unknown += 1

    def stop(self):
        self.stopped.set()
        self.watcher.join()

    def forget(self):
        """Excludes the history so far from the checks, because it may contain permitted violations."""
        self.since = time.time()

    def after(self, moment):
        with self.lock:
            return [write for write in self.writes if write.began > moment]

    def longest_gap(self, since):
        """The longest time in which no pod has acknowledged a write, in seconds."""
        times = [since, *(write.ended for write in self.after(since)), time.time()]
        return max(later - earlier for earlier, later in zip(times, times[1:]))

    def logs(self):
        return {log.name: log.read_text(errors="replace") for log in (self.lab / "logs").glob(f"{self.name}-*")}

    def terms(self):
        """Yields each period of leadership, from the first to the last run of the leader's job after an election."""
        for name, log in self.logs().items():
            for term in log.split("This instance leads"):
                runs = [datetime.fromisoformat(at).timestamp() for at in re.findall(r" F (\S+) .*Sending reminders", term)]
                runs = [at for at in runs if at > self.since]
                if runs:
                    yield Term(runs[0], runs[-1], name.split(".")[0])

    def faults(self):
        """Returns the observed violations of two rules: the counter is linearizable, and there is one leader at a time.
        """
        found = []
        overlaps = [(min(a.ended, b.ended) - b.began, a.pod, b.pod) for a, b in combinations(sorted(self.terms()), 2) if b.began < a.ended]
        if overlaps:
            found.append("for {:.0f} s, both {} and {} ran the leader's job".format(*max(overlaps)))
        writes = self.after(self.since)
        repeated = len(writes) - len({write.count for write in writes})
        if repeated:
            found.append(f"{repeated} acknowledged writes are lost: their counts were given out again")
        by_count = sorted(writes, key=lambda write: write.count)
        latest = 0
        for write in by_count:
            if write.ended < latest and not repeated:
                found.append(f"the count went back after {write.pod} had acknowledged {write.count}")
                break
            latest = max(latest, write.began)
        # The requests that are still open may have taken effect too.
        if writes and by_count[-1].count - by_count[0].count > len(self.writes) + self.unknown + len(self.pods):
            found.append("the counter has grown by more than the clients have added")
        return found
