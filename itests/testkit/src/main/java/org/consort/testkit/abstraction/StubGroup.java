package org.consort.testkit.abstraction;

import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.Delivery;
import org.consort.Force;
import org.consort.Group;
import org.consort.GroupAdmin;
import org.consort.GroupListener;
import org.consort.GroupSpi;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.SecurityLevel;
import org.consort.SecurityStatus;
import org.consort.StackChangeResult;
import org.consort.Statistics;
import org.consort.VersionLevel;
import org.consort.View;
import org.consort.VoterId;
import org.consort.spi.ValueFuture;

/** A group for state machines under test. It has no network and produces no events. */
public final class StubGroup implements Group, GroupAdmin, GroupSpi {

    private final Supplier<MemberId> self;
    private final Supplier<View> view;
    private final Supplier<Object> api;

    /**
     * Creates a group.
     *
     * @param self supplies this node's current identity
     * @param view supplies the current view
     * @param api supplies the API object of the group's only model
     */
    public StubGroup(Supplier<MemberId> self, Supplier<View> view, Supplier<Object> api) {
        this.self = self;
        this.view = view;
        this.api = api;
    }

    @Override
    public String name() {
        return "quiet";
    }

    @Override
    public MemberId self() {
        return self.get();
    }

    @Override
    public State state() {
        return State.ACTIVE;
    }

    @Override
    public Optional<Duration> sinceConfirmed() {
        return Optional.of(Duration.ZERO);
    }

    @Override
    public String stateDetail() {
        return "";
    }

    @Override
    public View view() {
        return view.get();
    }

    @Override
    public long epoch() {
        return 1;
    }

    @Override
    public GroupAdmin admin() {
        return this;
    }

    @Override
    public GroupSpi spi() {
        return this;
    }

    @Override
    public Group nonBlocking() {
        return this;
    }

    @Override
    public <T> CompletableFuture<T> waitForRoom(Supplier<CompletableFuture<T>> call) {
        return call.get();
    }

    @Override
    public void reportRefusal(NotExecutedException refusal) {}

    @Override
    public ProtocolStack stack() {
        return ProtocolStack.of("contract");
    }

    @Override
    public CompletableFuture<StackChangeResult> changeStack(ProtocolStack stack) {
        return ValueFuture.failed(
                new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, "a group in which nothing happens"));
    }

    @Override
    public Status status() {
        return new Status(
                state(),
                Optional.of(view()),
                Optional.of(view().oldest().id()),
                List.of(),
                List.of(),
                List.of(),
                List.of(),
                false,
                List.of(),
                Duration.ofSeconds(2),
                Duration.ZERO);
    }

    @Override
    public CompletableFuture<List<VoterId>> changeVoters(Set<String> remove, Set<String> add) {
        return ValueFuture.failed(new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, "this group is not durable"));
    }

    @Override
    public CompletableFuture<List<VersionLevel>> raiseVersionLevels() {
        return CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<View> joined() {
        return CompletableFuture.completedFuture(view());
    }

    @Override
    public CompletableFuture<Receipt> submit(ByteBuffer payload, Delivery level) {
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<Receipt> submit(ByteBuffer payload, String id) {
        return new CompletableFuture<>();
    }

    @Override
    public CompletableFuture<Receipt> backup(OutputStream out) {
        return readPoint();
    }

    @Override
    public CompletableFuture<Receipt> backup(OutputStream out, String model, Set<String> parts) {
        return readPoint();
    }

    @Override
    public CompletableFuture<Receipt> readPoint() {
        return ValueFuture.failed(new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, "nobody is here"));
    }

    @Override
    public CompletableFuture<StackChangeResult> changeStack(ProtocolStack stack, Force force) {
        return changeStack(stack);
    }

    /** Throws {@link UnsupportedOperationException}: test direct messages in a simulation of whole nodes. */
    @Override
    public Messenger subject(String name) {
        throw new UnsupportedOperationException(
                "this group has no network: test direct messages with ClusterSim or ConsortExtension");
    }

    @Override
    public Registration listen(GroupListener listener) {
        return () -> {};
    }

    @Override
    public <T> T get(Class<T> type) {
        return type.cast(api.get());
    }

    @Override
    public Statistics statistics() {
        return Statistics.builder().put("entries", 0).put("bytes", 0).build();
    }

    @Override
    public CompletableFuture<Void> leave() {
        return new CompletableFuture<>();
    }

    @Override
    public SecurityStatus security() {
        return new SecurityStatus(SecurityLevel.NONE, SecurityLevel.NONE, false, List.of(), List.of());
    }

    @Override
    public List<String> sign(byte[] content) {
        return List.of();
    }

    @Override
    public boolean hasCrashed(String formerMember) {
        return false;
    }

    @Override
    public Registration onCrash(Consumer<MemberId> listener) {
        return () -> {};
    }

    @Override
    public boolean isOperator(String member) {
        return true;
    }

    @Override
    public Registration delayLeave(Consumer<Duration> onLeave) {
        return () -> {};
    }
}
