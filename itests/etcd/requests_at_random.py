"""Sends the same random requests to etcd and to Consort, and compares every field of the responses."""
import base64
import random
import time

from suites.clusters import Consort, Etcd, post

REQUESTS = 5000
REVISIONS = ("revision", "create_revision", "mod_revision", "min_mod_revision", "max_mod_revision", "min_create_revision",
             "max_create_revision")


def encoded(text):
    return base64.b64encode(text.encode()).decode()


def within(operation, kind):
    """Returns the requests of the given kind in an operation, including those in nested transactions."""
    txn = operation.get("request_txn", {"success": [], "failure": []})
    return [operation[kind]] if kind in operation else [found for each in txn["success"] + txn["failure"] for found in within(each, kind)]


def covers(request, key):
    end = request.get("range_end")
    return base64.b64decode(request["key"]) <= base64.b64decode(key) < base64.b64decode(end) if end else request["key"] == key


class Requests:
    """Generates random requests. Revisions in them use etcd's numbering."""

    def __init__(self, seed):
        self.random = random.Random(seed)
        self.revision = 1
        self.compacted = 1

    def some(self, chance, **fields):
        return {name: value for name, value in fields.items() if self.random.random() < chance}

    def key(self):
        return encoded(self.random.choice(["a", "ab", "abc", "b", "c", "d", "e", "f"]))

    def range(self):
        return {"key": self.key(), **self.some(0.5, range_end=self.key())}

    def recent(self):
        return self.random.randint(max(2, self.revision - 12), max(2, self.revision))

    def get(self, nested):
        # etcd does not sort stably, so only fields that differ between rows are comparable.
        order = {"sort_order": self.random.choice(["ASCEND", "DESCEND"]), "sort_target": self.random.choice(["KEY", "VALUE"])}
        # Within a transaction, Consort can still read the revision just before the compacted one.
        revision = self.random.randint(self.compacted, self.revision) if nested else self.recent()
        return {**self.range(), **self.some(0.2, range_end=encoded("\0")), **(order if self.random.random() < 0.3 else {}),
                **self.some(0.3, limit=self.random.randint(1, 3)),
                **self.some(0.1, revision=revision, count_only=True, min_mod_revision=self.recent(), max_create_revision=self.recent())}

    def put(self):
        value = {"value": encoded(str(self.random.random()))} if self.random.random() < 0.9 else {"ignore_value": True}
        lease = self.some(0.3, lease=self.random.randint(1, 3)) or self.some(0.1, ignore_lease=True)
        return {"key": self.key(), **value, **lease, **self.some(0.4, prev_kv=True)}

    def delete(self):
        return {**self.range(), **self.some(0.4, prev_kv=True)}

    def compare(self):
        target, operand = self.random.choice([
            ("VERSION", {"version": self.random.randint(0, 3)}), ("LEASE", {"lease": self.random.randint(0, 3)}),
            ("CREATE", {"create_revision": self.random.choice([0, self.recent()])}), ("MOD", {"mod_revision": self.recent()}),
            ("VALUE", {"value": encoded("0.5")})])
        return {**self.range(), "target": target, "result": self.random.choice(["EQUAL", "NOT_EQUAL", "LESS", "GREATER"]), **operand}

    def operations(self, depth):
        kinds = [lambda: {"request_range": self.get(True)}, lambda: {"request_put": self.put()},
                 lambda: {"request_delete_range": self.delete()}] + [lambda: {"request_txn": self.txn(depth + 1)}] * (depth < 2)
        while True:
            chosen = [self.random.choice(kinds)() for _ in range(self.random.randint(0, 3))]
            nested = [each for each in chosen if "request_txn" in each]
            # Both etcd and Consort refuse to put and delete the same key in one request. But etcd overlooks a deletion
            # in a later nested transaction, so such requests are not generated.
            if not any(covers(delete, put["key"]) for i, first in enumerate(nested) for put in within(first, "request_put")
                       for later in nested[i + 1:] for delete in within(later, "request_delete_range")):
                return chosen

    def txn(self, depth=0):
        return {"compare": [self.compare() for _ in range(self.random.randint(0, 2))],
                "success": self.operations(depth), "failure": self.operations(depth)}

    def next(self):
        lease = {"ID": self.random.randint(1, 3)}
        return self.random.choices([
            ("kv/put", self.put()), ("kv/range", self.get(False)), ("kv/deleterange", self.delete()), ("kv/txn", self.txn()),
            ("lease/grant", {**lease, "TTL": 3600}), ("lease/revoke", lease), ("kv/compaction", {"revision": self.recent()})],
            [30, 20, 5, 35, 5, 2, 1])[0]


def translated(value, revisions):
    """Replaces revisions, and removes headers."""
    if isinstance(value, list):
        return [translated(each, revisions) for each in value]
    if isinstance(value, dict):
        return {name: revisions(int(each)) if name in REVISIONS else translated(each, revisions)
                for name, each in value.items() if name != "header"}
    return value


def run(folder, seed=None):
    seed = int(seed or time.time())
    print(f"random: seed {seed}")
    requests = Requests(seed)
    with Etcd(folder) as etcd, Consort(folder) as consort:
        # Consort's revisions have gaps, so this maps each of etcd's revisions to Consort's revision of the same write.
        revisions = {0: 0, 1: 1}
        errors = 0
        for number in range(REQUESTS):
            path, body = requests.next() if number else ("kv/put", {"key": encoded("a")})
            expected = post(etcd.endpoints[0], path, body)
            actual = post(consort.endpoints[number % 3], path, translated(body, revisions.get))
            if "error" in expected:
                errors += 1
            elif path == "kv/compaction":
                requests.compacted = body["revision"]
            elif int(expected["header"].get("revision", 0)) > requests.revision:
                requests.revision = int(expected["header"]["revision"])
                revisions[requests.revision] = int(actual.get("header", {}).get("revision", 0))
            # If a transaction has several faults, etcd and Consort may report different ones.
            both_refuse = path == "kv/txn" and "error" in expected and "error" in actual
            assert both_refuse or translated(expected, revisions.get) == translated(actual, int), \
                f"request {number}: {path} {body}\netcd:    {expected}\nConsort: {actual}"
    return f"{REQUESTS} requests had the same responses; {errors} of them were errors"
