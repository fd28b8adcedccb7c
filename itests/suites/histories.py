"""Checks of the calls that clients have made to a bank account and to a map."""
import collections
import itertools
import math
from collections.abc import Iterator
from dataclasses import dataclass
from typing import NamedTuple

WRITES = ("deposit", "put", "remove")
Rows = frozenset[tuple[str, str]]


@dataclass(eq=False)
class Call:
    """A call of a client. Its outcome is ok, refused (it had no effect), or unknown. Results are as Java prints them."""

    client: str
    method: str
    key: str
    value: str
    began: float
    ended: float = math.inf
    outcome: str = "unknown"
    result: str = ""

    def __str__(self) -> str:
        arguments = ", ".join(word for word in (self.key, self.value) if word != "-")
        return f"{self.began:.3f} to {self.ended:.3f} s, {self.client}: {self.method}({arguments}) {self.outcome} {self.result[:200]}"


def wrong_deposits(calls: list[Call]) -> list[str]:
    """Returns the faults that the audits show. An audit lists each deposit that was acknowledged before it, lists none twice, and
    lists none that was refused or never made.
    """
    deposits = {call.value: call for call in calls if call.method == "deposit"}
    audits = [call for call in calls if call.method == "audit" and call.outcome == "ok"]
    faults = [] if audits else ["no audit has succeeded"]
    for audit in audits:
        listed = collections.Counter(audit.result.split())
        faults += [f"lost: {call}" for name, call in deposits.items() if call.outcome == "ok" and call.ended < audit.began and name not in listed]
        faults += [f"credited {times} times: {deposits.get(name, name)}" for name, times in listed.items()
                   if times > 1 or name not in deposits or deposits[name].outcome == "refused"]
    return list(dict.fromkeys(faults))


def execute(call: Call, rows: Rows) -> tuple[str, Rows]:
    """Specifies the map: returns the result of a call, and the rows after it."""
    value = dict(rows).get(call.key, "null")
    others = rows - {(call.key, value)}
    return {"get": (value, rows), "containsKey": (str(value != "null").lower(), rows), "size": (str(len(rows)), rows),
            "put": (value, others | {(call.key, call.value)}), "remove": (value, others)}[call.method]


class Prefix(NamedTuple):
    """What matters of a linearization so far: the map's rows, and the calls in it that have not returned."""

    rows: Rows
    early: frozenset[Call]


def append(prefix: Prefix, call: Call, unknown: list[Call]) -> Iterator[Prefix]:
    """Yields the ways in which a call can come next and have its result.

    A write with an unknown outcome may take effect at any later time, or never. So it is enough to try it just before a call whose
    result is wrong without it, and to try one such write for each key.
    """
    choices: dict[str, list[Call | None]] = collections.defaultdict(lambda: [None])
    if execute(call, prefix.rows)[0] != call.result:
        for write in unknown:
            if write not in prefix.early and (call.method == "size" or write.key == call.key):
                choices[write.key].append(write)
    for choice in itertools.product(*choices.values()):
        rows, writes = prefix.rows, [write for write in choice if write]
        for write in writes:
            _, rows = execute(write, rows)
        result, rows = execute(call, rows)
        if result == call.result:
            yield Prefix(rows, prefix.early | {call, *writes})


def unlinearizable(calls: list[Call]) -> list[str]:
    """Returns the first call to an initially empty map that no order of the calls explains, or nothing if they are linearizable.

    This is just-in-time linearization (Lowe, "Testing for linearizability", 2017).
    """
    events = [(call.began, False, call) for call in calls if call.outcome == "ok" or call.outcome == "unknown" and call.method in WRITES]
    events += [(call.ended, True, call) for call in calls if call.outcome == "ok"]
    prefixes = {Prefix(frozenset(), frozenset())}
    running: list[Call] = []
    unknown: list[Call] = []
    for _, has_returned, call in sorted(events, key=lambda event: event[:2]):
        if not has_returned:
            (running if call.outcome == "ok" else unknown).append(call)
            continue
        reached, newest = set(prefixes), prefixes
        while newest:
            newest = {longer for prefix in newest if call not in prefix.early
                      for other in running if other not in prefix.early for longer in append(prefix, other, unknown)} - reached
            reached |= newest
        running.remove(call)
        prefixes = {Prefix(prefix.rows, prefix.early - {call}) for prefix in reached if call in prefix.early}
        if not prefixes:
            possible = sorted({execute(call, prefix.rows)[0] for prefix in reached})
            return [f"not linearizable: {call}; expected {' or '.join(possible)}"]
    return []


def check_examples() -> None:
    """Shows that the checks accept what the API allows, and catch planted faults."""
    def parse(text: str) -> list[Call]:
        return [Call("client", method, key, value, float(began), float(ended), outcome, " ".join(result))
                for began, ended, method, key, value, outcome, *result in map(str.split, text.split(";"))]

    for check, is_correct, text in [
        (unlinearizable, True, "0 9 put x 1 ok null; 1 2 get x - ok null; 3 4 get x - ok 1; 5 10 size - - ok 1"),
        (unlinearizable, True, "0 1 put x 1 unknown; 2 3 get x - ok null; 4 5 put x 2 ok null; 6 7 get x - ok 1"),
        (unlinearizable, True, "0 1 put x 1 unknown; 0 1 put y 2 unknown; 2 3 size - - ok 2"),
        (unlinearizable, False, "0 1 put x 1 ok null; 2 3 get x - ok null"),
        (unlinearizable, False, "0 9 put x 1 ok null; 1 2 containsKey x - ok true; 3 4 size - - ok 0"),
        (unlinearizable, False, "0 1 put x 1 refused; 2 3 get x - ok 1"),
        (unlinearizable, False, "0 1 get x - ok 1; 2 3 put x 1 unknown"),
        (unlinearizable, False, "0 1 put x 1 unknown; 2 3 remove x - ok 1; 4 5 get x - ok 1"),
        (wrong_deposits, True, "0 1 deposit a 1 ok; 0 1 deposit a 2 unknown; 0 1 deposit a 3 unknown; 2 3 audit a - ok 1 3"),
        (wrong_deposits, False, "0 1 deposit a 1 ok; 0 1 deposit a 2 unknown; 2 3 audit a - ok 2"),
        (wrong_deposits, False, "0 1 deposit a 1 refused; 2 3 audit a - ok 1"),
        (wrong_deposits, False, "0 1 deposit a 1 ok; 2 3 audit a - ok 1 1"),
        (wrong_deposits, False, "0 1 deposit a 1 ok; 2 3 audit a - refused"),
    ]:
        assert (not check(parse(text))) == is_correct, f"{check.__name__} misjudges: {text}"
