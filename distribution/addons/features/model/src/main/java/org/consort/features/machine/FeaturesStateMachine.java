package org.consort.features.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consort.Group.Condition;
import org.consort.View;
import org.consort.feature.FeatureError;
import org.consort.feature.FeatureSet;
import org.consort.models.ModelStateMachine;
import org.consort.models.Responses;
import org.consort.spi.ByteReader;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachineContext;

/**
 * Applies the log to the {@link FeatureState}. After each event, it lets the local components, such as the submitter
 * and the runtime driver, perform the actions that the new state requires of this member. While the group has features
 * or anything is pending, a timer ticks once a second to handle timeouts, retries and changed secrets.
 */
final class FeaturesStateMachine extends ModelStateMachine<FeatureState> {

    private static final Duration TICK = Duration.ofSeconds(1);

    /**
     * The extra time after a task's timeout before its round expires. It lets the runtime report the cause of the
     * timeout, which is more useful than a generic expiry.
     */
    private static final Duration GRACE = Duration.ofSeconds(10);

    private static final String RUNTIME_KEY = "runtime";

    private final LocalRegistry registry;
    private final Submitter submitter;
    private final RuntimeDriver driver;
    private final SignatureRenewal renewal;
    private final RetriedEntry expiry;
    private FeatureState state = new FeatureState();
    private FeatureSet measured = FeatureSet.EMPTY;
    private long documentBytes;
    private boolean ticking;
    private long timedRound;
    private long ticksInRound;
    private volatile FeatureState.Summary summary = FeatureState.Summary.EMPTY;
    private volatile Optional<String> whyNotReady = RuntimeDriver.NOT_A_MEMBER;

    FeaturesStateMachine(StateMachineContext context, LocalRegistry registry) {
        super(context, registry.counters());
        this.registry = registry;
        this.submitter = new Submitter(context, registry.group(), this::act);
        this.driver = new RuntimeDriver(context, registry, submitter, this::act);
        this.renewal = new SignatureRenewal(context, registry.group());
        this.expiry = new RetriedEntry(context, this::act);
    }

    @Override
    protected void begin(Optional<FeatureState> restored) {
        restored.ifPresent(read -> state = read);
        summary = state.summary();
        reportMemory();
        registry.serve(this);
    }

    @Override
    protected ByteBuffer execute(Entry entry, ByteReader in) {
        registry.reaches(this, entry);
        switch (Entries.constant(in, Entries.Kind.values())) {
            case PROPOSE -> propose(entry, in);
            case CHUNK -> append(entry, in);
            case REPORT -> state.report(entry.sender(), Report.read(in));
            case EXPIRE -> state.expire(in.getLong());
            case WITHDRAW -> withdraw(entry);
            case SIGN -> renew(in);
        }
        advance(entry.index());
        return NOTHING;
    }

    private void propose(Entry entry, ByteReader in) {
        long token = in.getLong();
        Proposal proposal = Proposal.read(in);
        List<Signatures> signed = proposal.features().features().stream()
                .map(feature -> Signatures.read(in))
                .toList();
        state.propose(entry.index(), entry.sender(), proposal, signed);
        if (entry.isLocal()) {
            submitter.accepted(token, receipt(entry));
        }
    }

    private void renew(ByteReader in) {
        state.renew(
                in.getLong(),
                in.getList(
                        FeatureSet.MAX_FEATURES, from -> new Entries.Renewal(from.getText(), Signatures.read(from))));
    }

    private void append(Entry entry, ByteReader in) {
        long deployment = in.getLong();
        String sha256 = in.getText(Jars.DIGEST_BYTES);
        int offset = in.getInt();
        byte[] bytes = in.getRest(Jars.CHUNK_BYTES);
        state.rollout()
                .filter(current ->
                        current.id() == deployment && current.submitter().equals(entry.sender()))
                .ifPresent(current ->
                        state.append(current, new Jars.Chunk(sha256, offset, bytes.length), bytes, entry.index()));
    }

    private void withdraw(Entry entry) {
        state.withdraw(entry.sender());
        if (entry.isLocal()) {
            driver.withdrawn();
        }
    }

    @Override
    public void viewChanged(View view) {
        enter();
        registry.reaches(this, view);
        state.viewChanged(view);
        advance(view.index());
    }

    @SuppressWarnings("ReferenceEquality") // The set is immutable, and comparing its documents would take too long.
    private void reportMemory() {
        if (measured != state.installed()) {
            measured = state.installed();
            documentBytes = DocumentMemory.bytes(measured.features());
        }
        context().memory().reportState(state.jars().heapBytes() + documentBytes);
    }

    private void advance(long index) {
        state.advance(index, submitter::ended);
        summary = state.summary();
        reportMemory();
        summary.current().ifPresent(submitter::advanced);
        act();
    }

    /**
     * Performs the local actions that the state requires, unless this member is replaying entries from before it
     * joined.
     */
    private void act() {
        if (state.member(self()).isEmpty()) {
            return;
        }
        submitter.transfer(state);
        driver.drive(state);
        whyNotReady = driver.whyNotReady(state);
        reportReadiness();
        boolean hasFeatures = !state.installed().features().isEmpty();
        if (!ticking && (hasFeatures || state.rollout().isPresent() || driver.needsTicks())) {
            ticking = true;
            context().callAfter(TICK.toNanos(), 0);
        }
    }

    @Override
    public void alarm(long token) {
        enter();
        ticking = false;
        state.rollout().ifPresent(this::checkTimeout);
        submitter.tick();
        driver.tick(state);
        renewal.tick(state);
        act();
    }

    /**
     * Submits an expiry entry if the current round has timed out. Every member times each round, and the first expiry
     * entry in the log ends the round, so the members' clocks need not agree.
     */
    private void checkTimeout(Rollout current) {
        ticksInRound = current.round() == timedRound ? ticksInRound + 1 : 0;
        timedRound = current.round();
        if (ticksInRound >= current.timeout().plus(GRACE).dividedBy(TICK) && !expiry.isInFlight()) {
            expiry.submit(Entries.expire(timedRound));
        }
    }

    private void reportReadiness() {
        if (registry.runtime().isPresent() && whyNotReady.isPresent()) {
            report(
                    driver.hasFailed(state) ? Condition.Kind.MODEL_FAILED : Condition.Kind.MODEL_STARTING,
                    whyNotReady.get());
        } else if (registry.runtime().isEmpty() && registry.hasHadRuntime() && hasOwnFeatures()) {
            report(
                    Condition.Kind.MODEL_STARTING,
                    "the group's features do not run on this node, because its deployer has stopped:"
                            + " start the bundle consort-deployer");
        } else {
            context().clear(RUNTIME_KEY);
        }
    }

    private boolean hasOwnFeatures() {
        return !state.installed().runBy(state.member(self()).orElseThrow()).isEmpty();
    }

    private void report(Condition.Kind kind, String why) {
        context().raise(RUNTIME_KEY, new Condition(kind, why));
    }

    /**
     * Reacts to a runtime that was attached or detached. A new runtime is reported as starting on the calling thread,
     * because the group's thread may be busy. May be called on any thread.
     */
    void wake() {
        if (registry.runtime().isPresent()) {
            report(Condition.Kind.MODEL_STARTING, RuntimeDriver.STARTING);
        }
        context().execute(this::act);
    }

    /** Returns the submitter of this member's proposals. May be called from any thread. */
    Submitter submitter() {
        return submitter;
    }

    /** Returns the immutable summary of the state that users can query. May be called from any thread. */
    FeatureState.Summary summary() {
        return summary;
    }

    /** Returns the reason why this member is not ready, or empty if it is ready. May be called from any thread. */
    Optional<String> whyNotReady() {
        return whyNotReady;
    }

    @Override
    public void stop() {
        whyNotReady = RuntimeDriver.NOT_A_MEMBER;
        driver.stop();
        submitter.stop();
    }

    @Override
    protected ByteBuffer malformed(String why) {
        return Responses.rejected(FeatureError.MALFORMED, why);
    }

    @Override
    protected Snapshot capture() {
        return state.capture();
    }

    @Override
    protected FeatureState read(InputStream in) throws IOException {
        return FeatureState.FORMAT.read(in, FeatureState::read);
    }
}
