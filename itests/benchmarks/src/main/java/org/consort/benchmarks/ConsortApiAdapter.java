package org.consort.benchmarks;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Node;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.Statistics;
import org.consort.objects.DistributedCounter;
import org.consort.objects.DistributedLock;
import org.consort.objects.DistributedMap;

/**
 * Adapts Consort in the way that an application without its own model uses it: submits messages to the group, and
 * receives them in a listener on the callback thread. With {@code slow=MICROS}, the first member's listener takes that
 * many microseconds for each message.
 */
final class ConsortApiAdapter implements ProductAdapter {

    private final Node node;
    private final Group group;

    ConsortApiAdapter(MemberLocation location, Sink sink) throws ExecutionException, InterruptedException, IOException {
        location.awaitTurn();
        node = Node.start(ConsortSettings.node(location));
        group = node.join(ConsortSettings.group(location, location.options().text("protocol", "ring")));
        long slowNanos = location.index() == 0 ? location.options().number("slow", 0) * 1000 : 0;
        group.listen(new DeliveryListener(sink, slowNanos));
        group.joined().get();
        location.passTurn();
        location.await("a view of all", () -> group.view().size() == location.members());
    }

    @Override
    public void submit(byte[] message) {
        CompletableFuture<Receipt> receipt = group.submit(ByteBuffer.wrap(message));
        if (receipt.isCompletedExceptionally()
                && Outcome.of(receipt).join() instanceof Outcome.NotExecuted<?> rejected) {
            throw new IllegalStateException(rejected.detail());
        }
    }

    @Override
    public Optional<ReplicatedMap> map() {
        Map<Integer, Lock> locks = new ConcurrentHashMap<>();
        DistributedMap<Integer, byte[]> map = DistributedMap.of(group, "bench", Integer.class, byte[].class);
        IntFunction<Lock> lockOf = key -> locks.computeIfAbsent(key, first -> DistributedLock.of(group, "lock-" + key));
        return Optional.of(new BlockingMap(
                map,
                map::putAsync,
                key -> lockOf.apply(key).lock(),
                key -> lockOf.apply(key).unlock()));
    }

    @Override
    public Optional<Runnable> smallWrite() {
        return Optional.of(DistributedCounter.of(group, "small")::incrementAndGet);
    }

    @Override
    public boolean isLeader() {
        return ConsortSettings.isLeader(group);
    }

    @Override
    public boolean copiesOnSubmit() {
        return true;
    }

    @Override
    public void changeProtocol(String protocol) throws ExecutionException, InterruptedException {
        group.admin().changeStack(ProtocolStack.of(protocol)).get();
    }

    @Override
    public String pauses() {
        Statistics statistics = group.statistics();
        return Stream.of("count", "p50.us", "p90.us", "p99.us", "max.us")
                .map(name -> name + ":" + statistics.text("stack.pause." + name, "none"))
                .collect(Collectors.joining(","));
    }

    @Override
    public void close() {
        node.close();
    }

    private static final class DeliveryListener implements GroupListener {

        private final Sink sink;
        private final long slowNanos;
        private byte[] buffer = new byte[1 << 17];

        DeliveryListener(Sink sink, long slowNanos) {
            this.sink = sink;
            this.slowNanos = slowNanos;
        }

        @Override
        public void onMessage(org.consort.Message message) {
            ByteBuffer payload = message.payload();
            int length = payload.remaining();
            if (buffer.length < length) {
                buffer = new byte[length];
            }
            payload.get(buffer, 0, length);
            sink.deliver(buffer, 0, length);
            if (slowNanos > 0) {
                LockSupport.parkNanos(slowNanos);
            }
        }
    }
}
