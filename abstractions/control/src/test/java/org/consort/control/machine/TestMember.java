package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.Statistics;
import org.consort.control.Control;
import org.consort.control.Handler;
import org.consort.spi.MemoryShare;
import org.consort.spi.ThreadRole;
import org.consort.spi.model.MemoryBudget;
import org.consort.testkit.abstraction.ModelNode;
import org.consort.testkit.abstraction.StubGroup;

/**
 * One incarnation of a member that applies a {@link TestLog}. All its side effects are queued, so that the test can run
 * them in any order.
 */
final class TestMember extends ModelNode<ControlStateMachine> {

    final TestLog log;
    final Map<String, Recorder> handlers;
    private final Node node;
    int position;
    int messageLimitBytes = Integer.MAX_VALUE;
    long heapBytes = MemoryShare.NOMINAL_HEAP_BYTES;

    /** True once this member has applied a view that contains it. */
    boolean entered;

    private TestMember(TestLog log, Member member, Node node) {
        super(member, node.becomes(member), group -> node.model, ControlStateMachine.class);
        this.log = log;
        this.node = node;

        this.handlers = node.handlers;
    }

    @Override
    public MemoryBudget memory() {
        return new MemoryBudget() {
            @Override
            public long heapBytes() {
                return heapBytes;
            }
        };
    }

    /** The state that a node keeps across its incarnations. */
    private static final class Node {
        private final Map<String, Recorder> handlers = new TreeMap<>();
        private final Group group;
        private final ControlModel model;
        private Member member;

        Node(TestLog log, Member member) {
            this.member = member;
            this.group = new StubGroup(this::self, () -> log.view, this::api);
            this.model = new ControlModel(group, 64, log.sizes);
        }

        /** Sets the node's current member and returns the node's group. */
        private Group becomes(Member next) {
            member = next;
            return group;
        }

        private MemberId self() {
            return member.id();
        }

        private Object api() {
            return model.api();
        }
    }

    /** Creates the first incarnation of a new node. */
    static TestMember first(TestLog log, Member member) {
        return new TestMember(log, member, new Node(log, member));
    }

    /**
     * Stops this incarnation, as the host does when the member is excluded from the view. Returns the node's next
     * incarnation, which is the given member.
     */
    TestMember next(Member as) {
        stop();
        return new TestMember(log, as, node);
    }

    Recorder handler(String type) {
        return Objects.requireNonNull(handlers.get(type), type);
    }

    /**
     * Registers a handler. Closing the returned registration does not block, because the test's thread also acts as the
     * group's thread.
     */
    Registration register(String type, Handler handler) {
        Registration registration = control().register(type, handler);
        return () -> ThreadRole.EVENT_LOOP.run(registration::close);
    }

    Control control() {
        return (Control) model.api();
    }

    MemberId self() {
        return member.id();
    }

    Statistics statistics() {
        return control().statistics();
    }

    /** Applies the next event of the log to this member, and runs the log's checks on the member. */
    void step() {
        log.events.get(position++).accept(this);
        log.check(this);
    }

    void restore(byte[] state, int at) {
        restore(state);
        position = at;
    }

    @Override
    public CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer payload, Delivery level) {
        if (payload.remaining() > messageLimitBytes) {
            return CompletableFuture.completedFuture(new Outcome.NotExecuted<>(Outcome.Reason.TOO_LARGE, "planted"));
        }
        return entered || isOver()
                ? super.submit(payload, level)
                : CompletableFuture.completedFuture(
                        new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, "not in the view yet"));
    }

    @Override
    protected void order(ByteBuffer payload, CompletableFuture<Outcome<ByteBuffer>> outcome) {
        log.submit(this, payload, outcome);
    }

    @Override
    public void answer(long voteId, ByteBuffer answer) {
        log.answer(this, voteId, answer);
    }

    static Outcome<ByteBuffer> acknowledged(long index, ByteBuffer result) {
        return new Outcome.Done<>(new Receipt(TestLog.EPOCH, index), result);
    }
}
