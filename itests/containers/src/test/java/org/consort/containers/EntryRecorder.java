package org.consort.containers;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.GroupAdmin;
import org.consort.GroupSpi;
import org.consort.Member;
import org.consort.Messenger;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.SecurityLevel;
import org.consort.SecurityStatus;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.spi.protocol.Tally;
import org.consort.testkit.abstraction.ClusterNode;
import org.consort.testkit.abstraction.ModelCluster;
import org.consort.testkit.abstraction.OrderedEntry;

/**
 * Runs a model at two members, at one version level, and records what it writes to the log. There is no host, so the
 * entries depend on nothing but the model and the test's calls.
 */
final class EntryRecorder extends ModelCluster<EntryRecorder.Node> {

    private static final long START_MILLIS = 1_091_361_600_000L;
    private static final int SHOWN_BYTES = 200;

    final int level;
    final List<String> lines = new ArrayList<>();
    private final ModelFactory factory;

    EntryRecorder(ModelFactory factory, int level) {
        super(2, START_MILLIS);
        this.factory = factory;
        this.level = level;
        start();
        settle();
    }

    /** Returns the bytes in hexadecimal. Of a long entry, it returns the beginning, the length and a checksum. */
    static String hex(ByteBuffer entry) {
        byte[] shown = new byte[Math.min(entry.remaining(), SHOWN_BYTES)];
        entry.duplicate().get(shown);
        CRC32C crc = new CRC32C();
        crc.update(entry.duplicate());
        return HexFormat.of().formatHex(shown)
                + (shown.length < entry.remaining() ? " of " + entry.remaining() + ", CRC " + crc.getValue() : "");
    }

    <T> T api(int node, Class<T> type) {
        return type.cast(nodes.get(node).model.api());
    }

    /** Advances the clocks by a second and fires the timers, the given number of times. */
    void pass(int seconds) {
        for (int i = 0; i < seconds; i++) {
            nodes.forEach(node -> node.advanceClocks(Duration.ofSeconds(1)));
            tick(1);
        }
    }

    @Override
    protected Node newNode(Member member) {
        Node node = new Node(member);
        node.advanceClocks(Duration.ofMillis(START_MILLIS));
        node.machine.levelChanged(level);
        return node;
    }

    @Override
    protected void order(ClusterNode<?> from, ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
        if (factory.requiredLevel(payload.duplicate()) > level) {
            throw new AssertionError("the host would refuse this entry at level " + level + ": " + hex(payload));
        }
        lines.add(from.member.name() + " " + hex(payload));
        super.order(from, payload, outcome);
    }

    /** Returns a group that has a secret, and accepts receivers of direct messages. */
    private static Group withSecret(Group group) {
        return (Group) Proxy.newProxyInstance(
                Group.class.getClassLoader(),
                new Class<?>[] {Group.class, GroupAdmin.class, GroupSpi.class, Messenger.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "admin", "spi", "nonBlocking", "subject" -> proxy;
                    case "registerReceiver" -> (Registration) () -> {};
                    case "security" ->
                        new SecurityStatus(
                                SecurityLevel.ENCRYPTED, SecurityLevel.ENCRYPTED, true, List.of(), List.of());
                    case "sign" -> List.of("signature of " + ((byte[]) arguments[0]).length + " bytes");
                    default -> method.invoke(group, arguments);
                });
    }

    final class Node extends ClusterNode<StateMachine> {
        Node(Member member) {
            super(
                    EntryRecorder.this,
                    member,
                    group -> factory.create(new Settings(factory.name(), Map.of()), withSecret(group)),
                    StateMachine.class);
        }

        @Override
        public Group group() {
            return withSecret(super.group());
        }

        /** Messages of the weaker levels are not in the log. */
        @Override
        public CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer payload, Delivery delivery) {
            if (delivery == Delivery.ATOMIC) {
                return super.submit(payload, delivery);
            }
            ByteBuffer copy = copy(payload);
            enqueue(() -> nodes.forEach(
                    node -> node.machine.receive(new OrderedEntry(index(), member, node.equals(this), copy))));
            return CompletableFuture.completedFuture(new Outcome.Done<>(new Receipt(1, index()), StateMachine.NOTHING));
        }

        @Override
        public void answer(long voteId, ByteBuffer answer) {
            lines.add(member.name() + " answers " + voteId + " " + hex(answer));
            Tally tally = new Tally(voteId, Map.of(member.ordinal(), copy(answer)));
            enqueue(() -> nodes.forEach(node -> node.machine.tallied(tally, index())));
        }
    }
}
