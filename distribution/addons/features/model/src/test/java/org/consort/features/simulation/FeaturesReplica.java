package org.consort.features.simulation;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.feature.Features;
import org.consort.spi.Timelines;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.sim.SeededRandom;

/**
 * Wraps the model's state machine. It passes each new state to the checker, speeds up the timers, and rejects some
 * submissions as busy.
 */
final class FeaturesReplica implements StateMachine {

    /**
     * The simulated time that corresponds to one second of the model's timers. The simulator's failure detector is
     * faster than a real one by the same factor.
     */
    static final long SECOND_MILLIS = 40;

    final MemberId self;
    final Features features;
    List<Member> view = List.of();
    long index;

    /** The sender of the log entry that was applied last. */
    MemberId sender;

    private final FeaturesRun run;
    private final StateMachineContext context;
    private final StateMachine machine;
    private final SeededRandom random;

    /** The member that bootstrapped the group. It identifies the log, and is included in the snapshots. */
    private String bootstrapNode = "";

    /** The time at which the timeline of the last view began. */
    long timelineMillis;

    FeaturesReplica(FeaturesRun run, Model model, StateMachineContext context, SeededRandom random) {
        this.run = run;
        this.context = context;
        this.random = random;
        this.self = context.group().self();
        this.sender = self;
        this.features = (Features) model.api();
        this.machine = model.machine(intercepted());
    }

    FeaturesNode node() {
        return run.node(self.name());
    }

    FeaturesChecker.Timeline timeline() {
        return run.checker.timeline(bootstrapNode);
    }

    Optional<Member> member(String name) {
        return view.stream().filter(each -> each.name().equals(name)).findFirst();
    }

    private StateMachineContext intercepted() {
        Class<?>[] type = {StateMachineContext.class};
        return (StateMachineContext) Proxy.newProxyInstance(
                getClass().getClassLoader(), type, (proxy, method, with) -> {
                    if (method.getName().equals("submit")) {
                        return submit((ByteBuffer) with[0], (Delivery) with[1]);
                    }
                    if (method.getName().equals("execute")) {
                        Runnable task = (Runnable) with[0];
                        with[0] = (Runnable) () -> {
                            task.run();
                            run.checker.checkReadiness(this);
                        };
                    }
                    if (method.getName().equals("callAfter")) {
                        long nanos = (long) with[0] * SECOND_MILLIS / 1_000;
                        with[0] = run.flaw == FeaturesFlaw.LOSES_TIMERS ? nanos * 1_000_000 : nanos;
                    }
                    return method.invoke(context, with);
                });
    }

    private CompletableFuture<Outcome<ByteBuffer>> submit(ByteBuffer entry, Delivery level) {
        OptionalLong chunk = FeaturesRequest.chunkIn(entry);
        if (chunk.isPresent() && run.flaw == FeaturesFlaw.REPEATS_CHUNKS) {
            submitOnce(entry.duplicate(), level, chunk);
        }
        return submitOnce(entry, level, chunk);
    }

    private CompletableFuture<Outcome<ByteBuffer>> submitOnce(ByteBuffer entry, Delivery level, OptionalLong chunk) {
        CompletableFuture<Outcome<ByteBuffer>> result = run.strikes(random, run.busyShare)
                ? CompletableFuture.completedFuture(new Outcome.NotExecuted<>(Outcome.Reason.BUSY, "the queue is full"))
                : context.submit(entry, level);
        if (chunk.isEmpty() || run.checker.isRewound()) {
            return result;
        }
        FeaturesDeployment deployment = run.checker.current(this).orElseThrow();
        deployment.sent(chunk.getAsLong());
        return result.whenComplete((outcome, failure) -> deployment.refusedChunks += outcome.isDone() ? 0 : 1);
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        index = entry.index();
        sender = entry.sender();
        ByteBuffer response = machine.apply(entry);
        run.checker.applied(this);
        return response;
    }

    @Override
    public void viewChanged(View next) {
        // The first view may be older than the snapshot, so the state does not correspond to that view's index.
        index = view.isEmpty() ? -1 : next.index();
        view = next.members();
        timelineMillis = Timelines.startMillis(next.timeline());
        bootstrapNode = bootstrapNode.isEmpty() ? next.oldest().id().toString() : bootstrapNode;
        node().serve(this);
        machine.viewChanged(next);
        run.checker.applied(this);
    }

    @Override
    public void alarm(long token) {
        machine.alarm(token);
        run.checker.checkReadiness(this);
    }

    @Override
    public Snapshot snapshot() {
        Snapshot snapshot = machine.snapshot();
        return out -> {
            new DataOutputStream(out).writeUTF(bootstrapNode);
            snapshot.writeTo(out);
        };
    }

    @Override
    public void restore(InputStream in) throws IOException {
        bootstrapNode = new DataInputStream(in).readUTF();
        if (run.flaw == FeaturesFlaw.DROPS_SNAPSHOTS) {
            in.transferTo(OutputStream.nullOutputStream());
        } else {
            machine.restore(in);
        }
    }

    @Override
    public boolean isAwaited() {
        return machine.isAwaited();
    }

    @Override
    public void stop() {
        machine.stop();
        // Sometimes detach the runtime now. The stop may be part of an update of the model, in which case no state
        // machine observes the detachment.
        FeaturesNode node = node();
        node.process.after(0, () -> node.mayDetach(0.3));
    }
}
