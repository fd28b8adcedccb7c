package org.consort.containers;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consort.Registration;
import org.consort.collectives.Collectives;
import org.consort.collectives.Communicator;
import org.consort.collectives.FailureMode;
import org.consort.collectives.Reduction;
import org.consort.control.Change;
import org.consort.control.ChangeExecution;
import org.consort.control.ChangeHandler;
import org.consort.control.CommitRule;
import org.consort.control.Control;
import org.consort.control.DecisionFunction;
import org.consort.control.InlineHandler;
import org.consort.control.Target;
import org.consort.database.Comparison;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Transaction;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.Average;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.Midpoint;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.Session;
import org.consort.service.Services;
import org.consort.spi.service.JsonCall;
import org.consort.spi.service.ServiceInvoker;

/**
 * The calls whose entries {@link FrozenEntriesTest} compares. Never change a call. Add the calls of a new version level
 * at the end of the model's script, and run them only from that level on.
 */
final class EntryScripts {

    private static final String TABLE = "table";
    private static final Key KEY = Key.of("key");
    private static final Key OTHER = Key.of("other");
    private static final KeyRange RANGE = KeyRange.prefix(Key.of("k"));
    private static final byte[] VALUE = "value".getBytes(UTF_8);
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private EntryScripts() {}

    static void database(EntryRecorder group) {
        ExtendedDatabase database = group.api(0, ExtendedDatabase.class);
        group.settled(database.create(TABLE));
        group.settled(database.setQuota(TABLE, 1 << 20));
        long revision = group.settled(database.put(TABLE, KEY, VALUE));
        revision = group.settled(database.putIfRevision(TABLE, KEY, revision, VALUE));
        group.settled(database.delete(TABLE, OTHER));
        long lease = group.settled(database.grantLease(TABLE, 7, MINUTE));
        group.settled(database.submit(everyStep(revision, lease)));
        group.settled(database.renewLease(TABLE, lease));
        group.settled(database.revokeLease(TABLE, lease));
        Transaction claim = Transaction.builder().claim(TABLE, OTHER).build();
        Key claimed = group.settled(database.submitShared(claim))
                .rows()
                .get(0)
                .orElseThrow()
                .key();
        group.settled(database.submitLarge(
                Transaction.builder().requeue(TABLE, claimed).build()));
        group.settled(database.submitYielding(claim));
        group.settled(database.compact(revision));
        locks(group, database);
        group.nodes.forEach(node -> node.advanceClocks(MINUTE));
        group.pass(2);
        group.settled(database.drop(TABLE));
        group.settled(database.create(TABLE));
        group.settled(database.dropIfUnused(TABLE));
        group.settled(database.create(TABLE));
        if (group.level >= 1) {
            group.settled(database.submitTextual(
                    Transaction.builder().add(TABLE, KEY, 2).build()));
            group.settled(database.forfeit(group.settled(database.lock(LockRequest.exclusive(TABLE, OTHER)))));
            group.nodes.get(0).machine.prepareToLeave();
            group.settle();
        }
        if (group.level >= 2) {
            group.settled(database.submit(Transaction.builder()
                    .put(TABLE, KEY, VALUE)
                    .makeEphemeral(TABLE, KEY)
                    .deleteEphemeral(TABLE, KEY)
                    .put(TABLE, KEY, VALUE)
                    .makeEvictable(TABLE, KEY, 3)
                    .build()));
        }
    }

    private static Transaction everyStep(long revision, long lease) {
        return Transaction.builder()
                .ifRevision(TABLE, KEY, revision)
                .ifValue(TABLE, KEY, VALUE)
                .ifUnchanged(TABLE, RANGE, revision)
                .ifNoTurn(TABLE, KEY)
                .scanAt(revision, TABLE, RANGE, 5)
                .delete(TABLE, RANGE)
                .delete(TABLE, OTHER)
                .put(TABLE, Key.of("expires"), VALUE, Duration.ofHours(1))
                .putWithLease(TABLE, KEY, VALUE, lease)
                .update(TABLE, KEY, Optional.of(VALUE), OptionalLong.of(lease))
                .add(TABLE, Key.of(3), 4, -5)
                .enqueue(TABLE, OTHER, VALUE)
                .branch(
                        List.of(
                                Comparison.of(TABLE, KEY).version(Comparison.Operator.GREATER, 6),
                                Comparison.of(TABLE, RANGE).value(Comparison.Operator.LESS, VALUE)),
                        Transaction.builder().get(TABLE, KEY),
                        Transaction.builder().scan(TABLE, KeyRange.all(), 8))
                .build();
    }

    private static void locks(EntryRecorder group, ExtendedDatabase database) {
        LockHandle lock = group.settled(database.lock(LockRequest.exclusive(TABLE, KEY)
                .and(LockRequest.shared(TABLE, KeyRange.prefix(OTHER)))
                .lease(MINUTE)
                .timeout(Duration.ofSeconds(9))));
        group.settled(database.renew(lock, MINUTE));
        group.settled(database.unlock(
                group.settled(database.lock(LockRequest.shared(TABLE, RANGE).sameOwnerAs(lock)))));
        CompletableFuture<?> waiting = group.api(1, ExtendedDatabase.class).lock(LockRequest.exclusive(TABLE, KEY));
        group.settle();
        waiting.cancel(false);
        group.settle();
        group.settled(database.submit(Transaction.builder()
                .ifHeld(lock)
                .put(TABLE, KEY, VALUE)
                .withLockThenUnlock(lock)
                .build()));
        group.settled(database.unlock(group.settled(database.acquirePermit(TABLE, KEY, 3, Optional.of(MINUTE)))));
        group.settled(database.unlock(group.settled(database.acquireTurn(LockRequest.exclusive(TABLE, KEY)))));
    }

    static void memory(EntryRecorder group) {
        Memory memory = group.api(0, Memory.class);
        group.settled(memory.create("region", 4096));
        Session session = Session.on(memory);
        Region region = session.region("region");
        region.setDouble(8, Math.PI);
        region.set(1000, VALUE);
        group.settled(session.release());
        group.settled(region.compareAndExchange(NumberType.INT, 16, 0, 2));
        group.settled(region.getAndSet(NumberType.SHORT, 24, (short) 3));
        group.settled(region.getAndAdd(NumberType.DOUBLE, 8, 4.5));
        group.settled(region.getAndBitwiseOr(NumberType.LONG, 32, 5L));
        group.settled(region.getAndBitwiseAnd(NumberType.BYTE, 40, (byte) 6));
        group.settled(region.getAndBitwiseXor(NumberType.INT, 48, 7));
        CompletableFuture<?> arrival = memory.awaitBarrier("barrier", 2);
        group.settled(group.api(1, Memory.class).awaitBarrier("barrier", 2));
        group.settled(arrival);
        arrival = memory.awaitBarrier("barrier", 2);
        group.settle();
        arrival.cancel(false);
        group.settled(memory.leaveBarrier("barrier"));
        group.settled(memory.drop("region"));
    }

    static void control(EntryRecorder group) {
        for (int node = 0; node < 2; node++) {
            Control each = group.api(node, Control.class);
            each.register("inline", (InlineHandler) execution -> UTF_8.encode("done"));
            each.register("voted", new Voter(false));
            each.register("deterministic", new Voter(true));
            each.register("rule", (DecisionFunction) results -> true);
        }
        Control control = group.api(0, Control.class);
        group.settled(control.submit(Change.of("inline", "1")));
        group.settled(control.submit(Change.of("voted", "2").within(MINUTE)));
        group.settled(control.submit(Change.of("deterministic", "3").ejectingOnMismatch()));
        group.settled(
                control.submit(Change.of("voted", "4").at(Target.members("m1")).decidedBy(CommitRule.atLeast(1))));
        group.settled(control.submit(
                Change.of("voted", "5").at(Target.where("name=m0")).decidedBy(CommitRule.named("rule"))));
        group.settled(control.submit(Change.of("voted", "fails").decidedBy(CommitRule.majority())));
        group.settled(control.compareHeads());
        // Enough changes for a checkpoint.
        for (int i = 0; i < 5; i++) {
            group.settled(control.submit(Change.of("voted", ByteBuffer.allocate(Change.ARGUMENT_LIMIT))));
        }
        group.pass(2);
        group.nodes.get(1).lags = true;
        control.submit(Change.of("voted", "late").within(Duration.ofSeconds(1)));
        group.settle();
        group.pass(2);
    }

    private record Voter(boolean deterministic) implements ChangeHandler {
        @Override
        public ByteBuffer prepare(ChangeExecution execution) {
            if (execution.argument().equals(UTF_8.encode("fails"))) {
                throw new IllegalStateException("no");
            }
            return UTF_8.encode("yes");
        }

        @Override
        public ByteBuffer snapshot() {
            return UTF_8.encode("state");
        }
    }

    static void equilibrium(EntryRecorder group) {
        agree(group, new MaxMap(), Map.of("reader", 9L));
        agree(group, new Midpoint(0.25), 1.5);
        agree(group, new Average(0.5), 2.5);
        group.settled(group.api(0, Equilibrium.class).open("custom", new CustomKind("function", 0.75)));
    }

    private static <T> void agree(EntryRecorder group, AgreementKind<T> kind, T value) {
        Equilibrium equilibrium = group.api(0, Equilibrium.class);
        group.settled(equilibrium.open("name", kind));
        equilibrium.propose("name", kind, value);
        group.api(1, Equilibrium.class).propose("name", kind, value);
        group.settle();
        group.pass(4);
        CompletableFuture<T> frozen = equilibrium.freeze("name", kind);
        group.settle();
        group.pass(4);
        group.settled(frozen);
        group.settled(equilibrium.drop("name"));
    }

    static void collectives(EntryRecorder group) {
        List<Communicator> ranks = atBoth(
                group,
                List.of(group.api(0, Collectives.class), group.api(1, Collectives.class)),
                each -> each.join("name", 2, FailureMode.REBUILD));
        atBoth(group, ranks, Communicator::barrier);
        atBoth(group, ranks, each -> each.broadcast(new byte[] {1, 2}, 1));
        atBoth(group, ranks, each -> each.scatter(new int[] {3, 4}, 0));
        atBoth(group, ranks, each -> each.gather(new long[] {5}, 1));
        atBoth(group, ranks, each -> each.allGather(new float[] {6}));
        atBoth(group, ranks, each -> each.reduce(new double[] {7}, Reduction.MAX, 1));
        atBoth(group, ranks, each -> each.allReduce(new long[] {8}, Reduction.SUM));
        ranks.get(0).revoke("why");
        group.settle();
        ranks = atBoth(group, ranks, Communicator::recover);
        if (group.level >= 1) {
            atBoth(group, ranks, each -> each.allReduce(new long[1024], Reduction.SUM));
        }
        ranks.forEach(Communicator::close);
        group.settle();
    }

    private static <A, R> List<R> atBoth(EntryRecorder group, List<A> both, Function<A, CompletableFuture<R>> call) {
        return both.stream().map(call).toList().stream().map(group::settled).toList();
    }

    static void services(EntryRecorder group) {
        Services services = group.api(0, Services.class);
        for (String algorithm : List.of("active", "hot-standby")) {
            List<Registration> replicas = new ArrayList<>();
            for (int node = 0; node < 2; node++) {
                replicas.add(group.api(node, Services.class)
                        .replicateWith(Diary.class, algorithm, Diary.InParts::new)
                        .release("1")
                        .properties(Map.of("colour", "red"))
                        .using(algorithm));
                group.settle();
                group.pass(2);
            }
            Diary diary = services.proxy(Diary.class, algorithm);
            group.settled(diary.add(new Diary.Line("text", 2), List.of("tag")));
            group.settled(Services.withId(diary, "id").add(new Diary.Line("once", 3), List.of()));
            group.settled(((ServiceInvoker) services)
                    .invoke(new JsonCall(
                            algorithm,
                            "add",
                            List.of(Map.of("text", "json", "mood", new BigDecimal(4)), List.of()),
                            "json")));
            group.pass(2);
            CompletableFuture<?> checkpoint = services.checkpoint(algorithm);
            group.settle();
            group.pass(2);
            group.settled(checkpoint);
            for (Registration replica : replicas) {
                replica.close();
                group.settle();
                group.pass(2);
            }
            group.settled(services.remove(algorithm));
        }
        handover(group);
    }

    private static void handover(EntryRecorder group) {
        for (int node = 0; node < 2; node++) {
            group.api(node, Services.class)
                    .replicateWith(Diary.class, "name", Diary.Whole::new)
                    .release("release-" + node)
                    .active();
            group.settle();
            group.pass(2);
        }
        if (group.level >= 1) {
            group.api(1, Services.class).promote("name");
            group.settle();
            group.pass(2);
        }
        group.nodes.get(0).machine.prepareToLeave();
        group.settle();
    }
}
