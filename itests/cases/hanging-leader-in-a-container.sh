# Three containers run the quorum protocol. Five times, the leader hangs for a second while an HTTP client writes through another member.
# The median of the client's longest waits is at most 300 ms, and no write fails.
need curl python3
container a
seed=127.0.0.1:$port nodes=("a=$http")
for name in b c; do
    container "$name" --seeds "$seed"
    nodes+=("$name=$http")
done
for name in a b c; do begin "$name"; done
"$c" stack set quorum --home "$WORK/a" >"$WORK/stack.log" 2>&1 || cannot "the stack does not change: $(cat "$WORK/stack.log")"
curl -s -X PUT "$api/tables/t" >/dev/null

seen=$(python3 - "${nodes[@]}" <<'PYTHON'
import http.client, json, os, signal, statistics, sys, time

nodes = dict(word.split("=") for word in sys.argv[1:])
connections = {name: http.client.HTTPConnection(address, timeout=10) for name, address in nodes.items()}

def ask(name, method, path):
    connections[name].request(method, "/v1/groups/main" + path, "x" if method == "PUT" else None)
    response = connections[name].getresponse()
    body = response.read()
    if response.status != 200:
        sys.exit(print(name, "answered", response.status, body))
    return json.loads(body)

def longest_write(name, seconds):
    longest, end = 0, time.monotonic() + seconds
    while (began := time.monotonic()) < end:
        ask(name, "PUT", "/tables/t/row?key=k")
        longest = max(longest, time.monotonic() - began)
        time.sleep(0.005)
    return round(longest * 1000)

waits = []
for _ in range(5):
    for name in nodes:
        longest_write(name, 1)
    leader = ask("a", "GET", "/statistics")["statistics"]["quorum.leader"].split("#")[0]
    with open(f"{os.environ['WORK']}/{leader}/run/consort.pid") as file:
        pid = int(file.read())
    os.kill(pid, signal.SIGSTOP)
    try:
        waits.append(longest_write(next(name for name in nodes if name != leader), 1))
    finally:
        os.kill(pid, signal.SIGCONT)
print("waits of", waits, "ms")
sys.exit(statistics.median(waits) > 300)
PYTHON
) && ok "$seen"
short "$seen"
