package org.consort.control.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.spi.protocol.Tally;
import org.consort.testkit.abstraction.OrderedEntry;

/**
 * A simulated log and the members that apply it, each at its own speed. After every step, this class checks that all
 * members have the same state at the same log position.
 */
final class TestLog {

    static final long EPOCH = 3;

    final List<Consumer<TestMember>> events = new ArrayList<>();
    final Map<String, TestMember> members = new LinkedHashMap<>();
    final List<Runnable> submissions = new ArrayList<>();
    final Map<Long, Map<Integer, ByteBuffer>> answers = new TreeMap<>();
    View view = new View(1, 0, 0, View.Policy.MAJORITY, List.of(), 0, List.of(member(99, "nobody", Map.of())));
    private final Map<Integer, String> stateAt = new TreeMap<>();
    private int nextOrdinal;

    /** True to skip the state comparison after each step, which is too slow in tests with very many pending changes. */
    boolean unchecked;

    Checkpoints.Sizes sizes = Checkpoints.Sizes.DEFAULT;

    static TestLog of(String... names) {
        return of(Checkpoints.Sizes.DEFAULT, names);
    }

    static TestLog of(Checkpoints.Sizes sizes, String... names) {
        TestLog log = new TestLog();
        log.sizes = sizes;
        List<Member> first = new ArrayList<>();
        for (String name : names) {
            Map<String, String> properties = Map.of("role", name.compareTo("c") < 0 ? "worker" : "spare");
            first.add(member(log.nextOrdinal++, name, properties));
        }
        first.forEach(m -> log.members.put(m.name(), TestMember.first(log, m)));
        log.install(first);
        return log;
    }

    TestMember get(String name) {
        return Objects.requireNonNull(members.get(name), name);
    }

    /** Registers the {@code Recorder} handlers at all members. */
    TestLog withHandlers() {
        members.values().forEach(Recorder::registerAll);
        settle();
        return this;
    }

    /** Runs all pending submissions, log entries and tasks in order, until all members are idle. */
    void settle() {
        boolean busy = true;
        while (busy) {
            members.values().forEach(TestMember::settle);
            orderAll();
            busy = false;
            for (TestMember member : members.values()) {
                while (member.position < events.size()) {
                    member.step();
                    busy = true;
                }
                busy |= member.isBusy();
            }
        }
    }

    void orderAll() {
        while (!submissions.isEmpty()) {
            submissions.remove(0).run();
        }
        new TreeMap<>(answers).forEach(this::tally);
        answers.clear();
    }

    void tally(long voteId, Map<Integer, ByteBuffer> some) {
        Tally tally = new Tally(voteId, some);
        int index = events.size() + 1;
        events.add(m -> m.machine.tallied(tally, index));
    }

    void crash(String name) {
        members.remove(name);
        List<Member> left = new ArrayList<>(view.members());
        left.removeIf(m -> m.name().equals(name));
        install(left);
    }

    /**
     * Adds a new member that starts from the sponsor's state, and appends the view that contains the new member to the
     * log.
     */
    TestMember join(String name, TestMember sponsor) {
        TestMember joiner = TestMember.first(this, member(nextOrdinal++, name, Map.of("role", "worker")));
        admit(joiner, sponsor);
        return joiner;
    }

    /**
     * Excludes a member from the view. Returns the member's next incarnation, which has not been admitted to the view
     * yet.
     */
    TestMember exclude(String name) {
        TestMember old = get(name);
        crash(name);
        return old.next(member(nextOrdinal++, name, old.member.properties()));
    }

    /**
     * Restores the sponsor's state into the incarnation, and appends the view that contains the incarnation to the log.
     */
    void admit(TestMember incarnation, TestMember sponsor) {
        admit(incarnation, sponsor.save(), sponsor.position);
    }

    /**
     * Admits an incarnation that starts from a snapshot taken at {@code position}. The snapshot may be old; the
     * incarnation replays the log from that position.
     */
    void admit(TestMember incarnation, byte[] snapshot, int position) {
        incarnation.restore(snapshot, position);
        members.put(incarnation.member.name(), incarnation);
        List<Member> more = new ArrayList<>(view.members());
        more.add(incarnation.member);
        install(more);
    }

    void submit(TestMember from, ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
        ByteBuffer copy = TargetAnswer.copy(payload);
        submissions.add(() -> order(from, copy, outcome));
    }

    void answer(TestMember from, long voteId, ByteBuffer answer) {
        answers.computeIfAbsent(voteId, b -> new TreeMap<>()).put(from.member.ordinal(), TargetAnswer.copy(answer));
    }

    void check(TestMember member) {
        if (unchecked) {
            return;
        }
        byte[] replicated = member.save(member.machine.save(List.of())::writeTo);
        String state = HexFormat.of().formatHex(HashChain.sha256(ByteBuffer.wrap(replicated)));
        String expected = stateAt.computeIfAbsent(member.position, p -> state);
        assertEquals(expected, state, "state of " + member.member + " after event " + member.position);
    }

    private void order(TestMember from, ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
        int index = events.size() + 1;
        events.add(m -> {
            boolean local = m == from;
            ByteBuffer result = m.machine.apply(new OrderedEntry(index, from.member, local, payload));
            if (local) {
                m.callback(() -> outcome.complete(TestMember.acknowledged(index, result)));
            }
        });
    }

    /** Installs a view with a new timeline, as happens after a partition. */
    void changeTimeline() {
        install(view.timeline() + 1, view.members());
    }

    private void install(List<Member> members) {
        install(view.timeline(), members);
    }

    private void install(long timeline, List<Member> members) {
        int index = events.size() + 1;
        View next = new View(timeline, view.number() + 1, index, View.Policy.MAJORITY, List.of(), nextOrdinal, members);
        view = next;
        events.add(m -> {
            m.entered |= next.contains(m.self());
            m.machine.viewChanged(next);
        });
    }

    private static Member member(int ordinal, String name, Map<String, String> properties) {
        return new Member(ordinal, new MemberId(name, 1000 + ordinal), Map.of(), properties);
    }
}
