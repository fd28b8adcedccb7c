package org.consort.host.calls;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.GroupAdmin;
import org.consort.GroupListener;
import org.consort.GroupSpi;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.NotExecutedException;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.Statistics;
import org.consort.View;

/** The view that {@link Group#nonBlocking} returns. May be called from any thread. */
public final class NonBlockingGroup implements Group, GroupSpi {

    /** The calls of a group in the form that never waits for room. */
    public interface Calls {
        CompletableFuture<Receipt> trySubmit(ByteBuffer payload, Delivery level);

        CompletableFuture<Receipt> trySubmit(ByteBuffer payload, String id);

        CompletableFuture<Receipt> tryReadPoint();

        Messenger nonBlockingSubject(String name);

        <T> T nonBlockingModel(Class<T> type);
    }

    private final Group group;
    private final Calls calls;

    public NonBlockingGroup(Group group, Calls calls) {
        this.group = group;
        this.calls = calls;
    }

    @Override
    public Group nonBlocking() {
        return this;
    }

    @Override
    public CompletableFuture<Receipt> submit(ByteBuffer payload, Delivery level) {
        return calls.trySubmit(payload, level);
    }

    @Override
    public CompletableFuture<Receipt> submit(ByteBuffer payload, String id) {
        return calls.trySubmit(payload, id);
    }

    @Override
    public CompletableFuture<Receipt> readPoint() {
        return calls.tryReadPoint();
    }

    @Override
    public Messenger subject(String name) {
        return calls.nonBlockingSubject(name);
    }

    @Override
    public <T> T get(Class<T> type) {
        return calls.nonBlockingModel(type);
    }

    @Override
    public GroupSpi spi() {
        return this;
    }

    @Override
    public <T> CompletableFuture<T> waitForRoom(Supplier<CompletableFuture<T>> call) {
        return call.get();
    }

    @Override
    public void reportRefusal(NotExecutedException refusal) {
        group.spi().reportRefusal(refusal);
    }

    // ---- the methods that are the same as the group's

    @Override
    public String name() {
        return group.name();
    }

    @Override
    public MemberId self() {
        return group.self();
    }

    @Override
    public State state() {
        return group.state();
    }

    @Override
    public Status status() {
        return group.status();
    }

    @Override
    public String stateDetail() {
        return group.stateDetail();
    }

    @Override
    public View view() {
        return group.view();
    }

    @Override
    public long epoch() {
        return group.epoch();
    }

    @Override
    public CompletableFuture<View> joined() {
        return group.joined();
    }

    @Override
    public Registration listen(GroupListener listener) {
        return group.listen(listener);
    }

    @Override
    public ProtocolStack stack() {
        return group.stack();
    }

    @Override
    public GroupAdmin admin() {
        return group.admin();
    }

    @Override
    public Statistics statistics() {
        return group.statistics();
    }

    @Override
    public Registration delayLeave(Consumer<Duration> onLeave) {
        return group.delayLeave(onLeave);
    }

    @Override
    public CompletableFuture<Void> leave() {
        return group.leave();
    }

    @Override
    public Optional<Duration> sinceConfirmed() {
        return group.spi().sinceConfirmed();
    }

    @Override
    public boolean hasCrashed(String formerMember) {
        return group.spi().hasCrashed(formerMember);
    }

    @Override
    public Registration onCrash(Consumer<MemberId> listener) {
        return group.spi().onCrash(listener);
    }

    @Override
    public boolean isOperator(String member) {
        return group.spi().isOperator(member);
    }

    @Override
    public List<String> sign(byte[] content) {
        return group.spi().sign(content);
    }
}
