package org.consort.host.member;

import java.io.OutputStream;
import java.time.Duration;
import java.util.Collection;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Force;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.StackChangeResult;
import org.consort.Statistics;
import org.consort.VersionLevel;
import org.consort.VoterId;
import org.consort.host.admission.copies.RemainingCopies;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.change.update.BundleUpdates;
import org.consort.host.direct.DirectMessages;
import org.consort.host.durable.backup.LiveBackup;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.Phase;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.ChannelHandler;

/**
 * One incarnation of this node's member of a group, from the opening of its channel to its end. It searches for the
 * group, becomes a member at most once, and ends. To rejoin, the group creates a new instance.
 *
 * <p>The member's components are held in {@link Parts}. Its current {@link Role} and its {@link CommonWork} define the
 * order in which they receive events, frames and ticks, and {@link Ending} closes them.
 *
 * <p>Everything runs on the group's thread, unless a method is documented otherwise.
 */
public final class LocalMember {

    /** The group that owns this member, and outlives its incarnations. */
    public interface Owner extends MemberOwner {
        /** Called when a member has been created, and is about to start. */
        void memberCreated(LocalMember member);
    }

    final Parts parts;
    final Ending ending;
    final LinkEvents links;
    final FrameDispatcher frames;
    final DutyCycle dutyCycle;
    private final Owner owner;
    private final MemberContext context;
    private final Serving serving;
    private final LiveBackup backups = new LiveBackup();
    private final Map<Phase, Role> roles = new EnumMap<>(Phase.class);

    /** @param learned the addresses at which earlier incarnations have found the group */
    LocalMember(GroupContext groupContext, Owner owner, NetworkPath path, Collection<String> learned) {
        this.owner = owner;
        parts = new Parts(groupContext, owner, path, learned, new Upcalls(this));
        context = parts.context;
        ending = new Ending(parts, owner);
        links = new LinkEvents(
                context, parts.peers, parts.sender, parts.epochs, parts.sponsor, parts.transportUpdate, this::role);
        frames = new FrameDispatcher(context, parts.peers, parts.driver, parts.state, parts.replicas, parts.joiner);
        dutyCycle = new DutyCycle(context, new CommonWork(parts, frames, this::role), parts.tickNanos);

        Role receiving = new Joining.Receiving(parts, frames);
        roles.put(Phase.READING, new Joining.Reading(parts, frames));
        roles.put(Phase.SEARCHING, new Joining.Searching(parts, frames));
        roles.put(Phase.RECEIVING, receiving);
        roles.put(Phase.RECOVERING, new Joining.Recovering(parts, frames));
        roles.put(Phase.REPLACING, receiving);
        serving = new Serving(parts, frames, owner);
        roles.put(Phase.SERVING, serving);
        roles.put(Phase.ENDED, new Role.Ended());
        parts.models.start();
    }

    /** Returns the role that handles events in this member's current phase. */
    Role role() {
        return Objects.requireNonNull(roles.get(context.phase()));
    }

    // ---- events from channels

    /** Starts the member once its first channel is open: reads its files from disk, and then searches for the group. */
    void start() {
        context.status().started(context.executor(), parts.models::conditions);
        context.environment().watch(new MemberInvariants(parts));
        owner.memberCreated(this);
        parts.ownReport.begin();
        parts.lastView.begin();
        parts.recovery.begin();
        dutyCycle.deadline(context.now());
        dutyCycle.end();
    }

    /** Creates the handler for an additional channel of this member. */
    ChannelHandler handler(TransportAddress own) {
        return new MemberChannelHandler(this, owner, own);
    }

    /** Registers an additional channel that has opened. */
    void opened(NetworkPath path) {
        parts.paths.opened(path);
    }

    /** Handles a crash report that a dead member's crash reporter has sent. */
    void crashReported(MemberId peer, byte[] content) {
        parts.crashReports.reported(peer, content, context.now());
    }

    // ---- calls from the group

    /** Returns this member's context. May be called from any thread. */
    public MemberContext context() {
        return context;
    }

    public GroupState state() {
        return parts.state;
    }

    /** Returns the queue to which the application submits its messages. May be called from any thread. */
    public SubmissionQueue submissions() {
        return parts.submissions;
    }

    /** Returns this member's direct messages. May be called from any thread. */
    public DirectMessages direct() {
        return parts.direct;
    }

    /** Requests a read point for a linearizable read. May be called from any thread. */
    public CompletableFuture<Outcome<Receipt>> readPoint() {
        return parts.reads.point();
    }

    /**
     * Returns the time since the latest successful read point was requested, or empty if there was none. May be called
     * from any thread.
     */
    public Optional<Duration> sinceConfirmed() {
        return parts.reads.sinceConfirmed();
    }

    /** Writes a backup of the group's state to the stream. May be called from any thread. */
    public CompletableFuture<Receipt> backup(OutputStream out, LiveBackup.Content content) {
        return backups.take(context, parts.state, parts.reads, out, content);
    }

    public void changeStack(ProtocolStack wanted, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        parts.stackChange.propose(wanted, outcome);
    }

    public void forceStack(ProtocolStack wanted, Force how, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        parts.forcedChange.begin(wanted, how, outcome);
    }

    public void changeVoters(Set<String> remove, Set<String> add, CompletableFuture<Outcome<List<VoterId>>> outcome) {
        serving.changeVoters(remove, add, outcome);
    }

    public void raiseVersionLevels(CompletableFuture<Outcome<List<VersionLevel>>> outcome) {
        serving.raiseVersionLevels(outcome);
    }

    public void changeSeeds(List<String> seeds) {
        parts.search.changeSeeds(seeds);
    }

    public void leave() {
        role().leave();
    }

    /** Returns the components that carry out bundle updates. May be called from any thread. */
    public BundleUpdates.Running updates() {
        return new BundleUpdates.Running(
                context,
                parts.state,
                parts.membership,
                parts.modelUpdates,
                parts.protocolUpdate,
                parts.transportUpdate);
    }

    /** Exposes this component for tests. */
    RemainingCopies remainingCopies() {
        return parts.remainingCopies;
    }

    /**
     * Returns true if, as of the latest statistics, the group's state is only in memory and no other reachable member
     * has it. May be called from any thread.
     */
    public boolean hasLastCopy() {
        return parts.statistics.hasLastCopy();
    }

    /** Returns true if this is a member of a group in memory that has entries. May be called from any thread. */
    public boolean hasStateInMemory() {
        return context.isServing()
                && !parts.state.isDurable()
                && parts.state.lineage().entries() > 0;
    }

    /** See {@link org.consort.GroupSpi#hasCrashed}. May be called from any thread. */
    public boolean hasCrashed(String formerMember) {
        return parts.statistics.hasCrashed(formerMember);
    }

    /** See {@link org.consort.GroupSpi#onCrash}. May be called from any thread. */
    public Registration onCrash(Consumer<MemberId> listener) {
        return links.crashListeners().add(listener);
    }

    /** Returns the time since the group's thread last ran its periodic work. May be called from any thread. */
    public Duration threadSilence() {
        return Duration.ofNanos(context.now() - dutyCycle.tickedNanos());
    }

    /** Returns the stack trace of the group's thread. May be called from any thread. */
    public StackTraceElement[] threadStack() {
        return dutyCycle.thread().getStackTrace();
    }

    /**
     * Abandons the group's thread, which hangs in the given protocol and is fenced there. The transport then calls
     * {@link #threadLost}. Called by the watchdog.
     */
    public void abandonThread(ProtocolFactory hung) {
        ending.protocolFailed(hung, "it does not return");
        context.executor().abandonThread();
    }

    /** See {@link Ending#threadLost}. */
    void threadLost(String why) {
        ending.threadLost(why);
    }

    /** Adds this member's statistics, by name. May be called from any thread. */
    public void describe(Statistics.Builder into) {
        into.put("inbox.bytes", parts.submissions.usedBytes());
        into.put("inbox.entries", parts.submissions.waitingEntries());
        into.put("inbox.busy", parts.submissions.busyCount());
        into.put("inbox.waits.ms", parts.submissions.waitsNanos() / 1_000_000);
        into.put("thread.silent.ms", threadSilence().toMillis());
        into.put("epochs.retired", parts.epochs.retired());
        into.put("wire.protocols", String.join(" ", context.group().protocolVersions()));
        into.put("wire.models", String.join(" ", owner.models().versions()));
        into.put("recent.log.bytes", parts.retention.heldBytes());
        into.put("transfers.serving", parts.sponsor.transfers());
        parts.storage.describe(into);
        parts.reporter.describe(into);
        parts.state
                .findView()
                .filter(view -> parts.state.isDurable())
                .ifPresent(view -> into.put("storage.group.id", Long.toHexString(view.timeline())));
        parts.statistics.describe(into);
    }
}
