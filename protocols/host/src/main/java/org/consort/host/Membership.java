package org.consort.host;

import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.Group.State;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.epochs.EpochListener;
import org.consort.host.epochs.ResolvedStack;
import org.consort.host.epochs.StackValidator;
import org.consort.host.epochs.StackVote;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.metrics.PauseMeter;
import org.consort.host.modules.MissingProtocol;
import org.consort.host.network.NetworkPath;
import org.consort.host.peers.Peer;
import org.consort.host.runtime.Environment;
import org.consort.host.storage.EpochLog;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.Settings;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.Tally;
import org.consort.spi.transport.Channel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This node's membership in the group: which stack the group runs on, how the member comes into its first view, and what it does with
 * everything that the protocol hands up. Group's thread.
 */
final class Membership implements EpochListener, LogApplier.HostEntries {

    private static final Logger LOG = LoggerFactory.getLogger(Membership.class);

    /** A group that can't continue for a shorter time is not reported: it would alarm people for nothing. */
    private static final long BLOCKED_NANOS = 100_000_000L;

    private final LocalMember local;
    private final GroupContext host;
    private final StackValidator validator;
    private ResolvedStack stack;
    /** Name of the transport that the log says the group runs on. A log may be recovered over another. */
    private String transport;

    private long adoptedEpoch;
    private String stalled = "";
    /** Whether an operator could force the group to continue. */
    private boolean isForceable;

    private Optional<String> excluded = Optional.empty();
    private long excludedNanos;
    private long approachDueNanos;
    private long blockedDueNanos;
    private Optional<StackVote.Decision.Change> change = Optional.empty();

    Membership(LocalMember local, Settings settings) {
        this.local = local;
        this.host = local.host;
        this.validator = new StackValidator(host.modules());
        String configured = host.asked().protocol();
        this.transport = local.paths.main().transport;
        this.stack = stackOf(new org.consort.ProtocolStack(
                        configured, settings.under(configured).values()))
                .orElse(new ResolvedStack(MissingProtocol.INSTANCE, settings, local.paths.main()));
    }

    /** The stack as it runs here, on the network path that this member is on. */
    Optional<ResolvedStack> stackOf(org.consort.ProtocolStack named) {
        return validator.stack(named, local.paths.main());
    }

    /** The stack that the group runs on, or would run on if this node founded it. */
    ResolvedStack stack() {
        return stack;
    }

    /** The same, as the log names it. */
    org.consort.ProtocolStack published() {
        return stack.over(transport);
    }

    /** Whether the group runs on the transport that this member is on. */
    boolean isHere() {
        return transport.equals(local.paths.main().transport);
    }

    /** The epoch of the log here. */
    long epoch() {
        return local.phase() == LocalMember.Phase.MEMBER ? local.epochs.number() : adoptedEpoch;
    }

    /** Why this member could not continue with another stack in a view; empty if it could. */
    Optional<String> clash(org.consort.ProtocolStack wanted, View view) {
        return validator.clash(wanted, view, stack);
    }

    /** The same. Also creates the machine if this member could continue. */
    Optional<String> prepare(org.consort.ProtocolStack wanted, View view) {
        local.epochs.dropPrepared();
        Optional<String> clash = clash(wanted, view);
        if (clash.isPresent()) {
            return clash;
        }
        try {
            NetworkPath path = local.paths.at(wanted.transport()).orElseThrow();
            local.epochs.prepare(validator.stack(wanted, path).orElseThrow(), view);
            return Optional.empty();
        } catch (RuntimeException e) {
            LOG.error("CONSORT-H108 group={} stack=\"{}\" can't be made here", local.name(), wanted, e);
            return Optional.of("its machine can't be made: " + e);
        }
    }

    /**
     * A version of a protocol is about to be removed. A machine of it that was created for the next epoch is dropped, and created again
     * later.
     */
    void withdraw(ProtocolFactory factory) {
        if (!local.epochs.isRunning(factory) && local.epochs.uses(factory)) {
            local.epochs.dropPrepared();
        }
    }

    /**
     * The version of the protocol that this member waited for is available. Its machine begins; at a joiner it begins with the first view
     * that has the joiner in it.
     *
     * @throws IllegalArgumentException if it refuses the settings
     */
    void resume(long nowNanos) {
        ResolvedStack next = stackOf(published()).orElseThrow();
        if (local.phase() == LocalMember.Phase.JOINING) {
            stack = next;
            return;
        }
        next.factory().validate(next.settings(), local.view());
        stack = next;
        stalled("");
        local.epochs.resume(next, local.view(), nowNanos);
        local.crashReports.entered(local.view());
        local.dutyCycle.tellLinks(nowNanos);
        local.votes.viewChanged();
        LOG.info(
                "group={} epoch={} protocol={} replaced",
                local.name(),
                local.epochs.number(),
                stack.factory().type());
        local.dutyCycle.replayEarly(nowNanos);
    }

    /** Why the group can't continue now; empty if it can. */
    String stalled() {
        return stalled;
    }

    /** The same if an operator could force the group to continue in spite of that. */
    String forceable() {
        return isForceable ? stalled : "";
    }

    /** Why this member was excluded, if the protocol said so. */
    Optional<String> excluded() {
        return excluded;
    }

    // ---- becoming a member

    /** Founds the group. */
    void found(Member introduction) {
        Member founder = new Member(0, local.self, introduction.addresses(), introduction.properties());
        Environment environment = host.environment();
        long line = environment.wallClockMillis() << 16 | environment.random() & 0xffff;
        View view =
                new View(line, 1, 1, host.settings().policy(), host.settings().staticMembers(), 1, List.of(founder));
        stack.factory().validate(stack.settings(), view);
        LOG.info("group={} member={} founds line={}", local.name(), local.self, Long.toHexString(line));
        local.applier.lineage().found(view);
        local.applier.begin(view, 1);
        start(view, 1, false);
        if (host.settings().found() == HostSettings.Found.ALWAYS) {
            // A silent seed may hide the group: what is ordered here may have to give way to it.
            local.divergence.fork(view, true);
        }
    }

    /** The whole replicated state, now. */
    GroupSnapshot snapshot() {
        return GroupSnapshot.of(local);
    }

    /** Takes over what a snapshot has besides the models' states. Returns the reason if it can't. */
    Optional<String> adopt(GroupSnapshot.Head head) {
        Optional<String> missing = run(head.stack());
        if (missing.isPresent()) {
            return missing;
        }
        adoptedEpoch = head.epoch();
        local.stackChange.read(ByteReader.of(head.vote()));
        local.applier.adoptDuplicates(ByteReader.of(head.duplicates()));
        local.applier.reassembler().restore(head.partials());
        local.applier.begin(head.view(), head.lastIndex());
        host.counters().add(Count.TRANSFERS_RECEIVED);
        return Optional.empty();
    }

    /** Applies a block that was ordered before this node became a member. Returns the reason if this node can't follow from there. */
    Optional<String> replay(Block block) {
        local.applier.deliver(block, local.applier.lastIndex() + 1, adoptedEpoch);
        Optional<StackVote.Decision.Change> decided = local.stackChange.takeDecided();
        if (decided.isEmpty()) {
            return Optional.empty();
        }
        adoptedEpoch++;
        return run(decided.get().stack()).or(this::elsewhere);
    }

    /**
     * Why this node can't follow the group from here. It then has to ask again on the transport that the group runs on now, like a new
     * joiner.
     */
    Optional<String> elsewhere() {
        return isHere() ? Optional.empty() : Optional.of("the group runs on transport '" + transport + "' now");
    }

    /** Takes over another stack if the log has decided so. Returns true if it did; the epoch is over then. */
    boolean followChange() {
        Optional<StackVote.Decision.Change> decided = local.stackChange.takeDecided();
        decided.flatMap(made -> run(made.stack())).ifPresent(lost -> local.finish(LocalMember.End.FAILED, lost));
        decided.ifPresent(made -> local.applier.moved(made.moved(local.view())));
        return decided.isPresent();
    }

    /** The epoch that this node follows without being a member is over. */
    void endsEpoch() {
        adoptedEpoch++;
    }

    private Optional<String> run(org.consort.ProtocolStack on) {
        transport = on.transport();
        Optional<ResolvedStack> adopted = stackOf(on);
        adopted.ifPresent(found -> stack = found);
        return adopted.isPresent()
                ? Optional.empty()
                : Optional.of("the group runs on protocol '" + on.protocol() + "', which is not installed here");
    }

    /** Applies a view without this node. */
    void replay(View view) {
        local.applier.install(view);
        local.stackChange.viewChanged(view);
    }

    /** The log has reached the view with this node in it. */
    void become(View view) {
        local.recovery.comesInto(view.line());
        local.applier.install(view);
        start(view, adoptedEpoch, !local.recovery.isServing());
    }

    /**
     * Continues alone with the retained state that was taken over.
     *
     * @param isForced whether an operator wants that; else no node is in the group any more
     */
    void continueAlone(boolean isForced) {
        long last = local.applier.lastIndex();
        View before = local.view();
        View view = local.forcedChange.alone(last + 1, !isForced);
        Object[] facts = {
            local.name(),
            local.self,
            Long.toHexString(view.line()),
            adoptedEpoch + 1,
            last,
            before.members(),
            published()
        };
        if (isForced) {
            LOG.warn(
                    "CONSORT-H302 group={} member={} FORCED to continue with the state that this node had retained: line={} epoch={} index={} was={}"
                            + " stack=\"{}\"",
                    facts);
        } else {
            LOG.warn(
                    "CONSORT-H304 group={} member={} no node is in the group any more, so it continues with the state that this node had retained:"
                            + " line={} epoch={} index={} was={} stack=\"{}\"",
                    facts);
        }
        local.applier.install(view);
        start(view, adoptedEpoch + 1, false);
        local.divergence.fork(view, false);
        local.divergence.lacksBeginning();
    }

    private void start(View view, long epoch, boolean joins) {
        local.becomesMember();
        local.peers.enter(view, local.now());
        local.peers.all().forEach(Peer::untold);
        local.epochs.begin(stack, new EpochStart(epoch, view, view.index() + 1, List.of(), joins), local.now());
        local.crashReports.entered(view);
        local.submissions.open();
        local.reads.open();
        LOG.info("group={} view={} members={} state=active", local.name(), view.number(), view.members());
        host.group().retained.drop(view, local.applier.lineage());
        host.group().entered(local, view, published());
        local.stackChange.viewChanged(view);
        local.protocolUpdate.began();
    }

    /** Ends the epoch and continues with the next one, if the log has decided so. The old protocol has returned by then. */
    void advance(long nowNanos) {
        if (!local.epochs.isEnding()) {
            return;
        }
        StackVote.Decision.Change made = change.orElseThrow();
        change = Optional.empty();
        org.consort.ProtocolStack before = published();
        long lastIndex = local.applier.lastIndex();
        Optional<NetworkPath> path = local.paths.at(made.stack().transport());
        if (path.isEmpty()) {
            local.finish(
                    LocalMember.End.RENEWED,
                    "the group continued over transport '" + made.stack().transport()
                            + "', which was removed here after this node had agreed");
            return;
        }
        stack = next(made.stack(), path.get());
        transport = made.stack().transport();
        stalled("");
        if (path.get() != local.paths.main()) {
            local.applier.moved(made.moved(local.view()));
            host.group().moved(local.view(), path.get().transport);
            local.sponsor.close();
            local.paths.switchTo(path.get(), local.view());
        }
        local.epochs.advance(stack, local.view(), lastIndex, nowNanos);
        local.crashReports.entered(local.view());
        local.dutyCycle.tellLinks(nowNanos);
        local.reads.askAgain();
        local.votes.viewChanged();
        local.pauses.changed(new PauseMeter.Change(local.epochs.number(), lastIndex, made.stack(), before));
        host.counters().add(Count.STACK_CHANGES);
        host.group().restacked(made.stack(), local.epochs.number());
        local.stackChange.made(made, local.epochs.number(), lastIndex);
        local.heartbeats.hasten();
        local.protocolUpdate.began();
        local.dutyCycle.replayEarly(nowNanos);
    }

    /** Called after a forced change: this is the stack from now on, and it is not stalled yet. */
    void restack(org.consort.ProtocolStack forced) {
        run(forced).ifPresent(lost -> {
            throw new IllegalStateException(lost);
        });
        local.epochs.dropPrepared();
        excluded = Optional.empty();
        stalled("");
    }

    @Override
    public Optional<EpochLog> keeps(ResolvedStack on, Protocol machine, boolean continues) {
        return local.storage.open(on, machine, continues || local.recovery.isServing());
    }

    /** The stack that was prepared for the vote, if that can still be used: its bundle may be about to be removed. */
    private ResolvedStack next(org.consort.ProtocolStack decided, NetworkPath path) {
        if (local.epochs.prepared().filter(made -> made.path() == path).isEmpty()) {
            local.epochs.dropPrepared();
        }
        return local.epochs.prepared().or(() -> validator.stack(decided, path)).orElseThrow();
    }

    // ---- what the protocol does

    @Override
    public Channel.Offer send(MemberId to, NetworkPath path, Frame frame) {
        return local.sender.protocol(to, path, frame, local.now());
    }

    @Override
    public void deliver(Block block, long firstIndex, long epoch) {
        if (local.pauses.isWatching()) {
            local.pauses.delivered(local.now());
        }
        local.applier.deliver(block, firstIndex, epoch);
        host.counters().delivered(block.entries(), block.length());
        if (block.level() == Delivery.ATOMIC) {
            local.sponsor.delivered(block);
            local.divergence.block(block, firstIndex);
        }
        change = local.stackChange.takeDecided();
        if (change.isPresent()) {
            local.epochs.end();
        }
    }

    @Override
    public void installed(View view) {
        View before = local.view();
        local.applier.install(view);
        local.sponsor.installed(view);
        List<String> fell = local.peers.enter(view, local.now());
        local.statistics.show();
        local.sponsor.fell(fell, local.now());
        local.merge.fell(before, fell, local.now());
        LOG.info(
                "group={} view={} index={} members={} was={}",
                local.name(),
                view.number(),
                view.index(),
                view.members(),
                before.members());
        local.crashReports.entered(view);
        local.divergence.entered(view, before, local.peers.anyDeparted());
        if (local.missing.hasEarlier()) {
            local.divergence.lacksBeginning();
        }
        local.votes.viewChanged();
        local.stackChange.viewChanged(view);
        host.group().installed(view);
    }

    @Override
    public void excluded(String why) {
        excluded = Optional.of(why);
        excludedNanos = local.now();
    }

    /**
     * Ends this member if the protocol has excluded it while it leaves. Otherwise it keeps its state until {@link PartitionMerge} meets a member that has
     * the group's: the message that excluded this one may have been the last one of members that have died since.
     */
    private void endIfExcluded(long nowNanos) {
        if (excluded.isEmpty() || local.phase() != LocalMember.Phase.MEMBER) {
            return;
        }
        if (local.isLeaving()) {
            local.finish(LocalMember.End.EXCLUDED, excluded.get());
            return;
        }
        if (nowNanos >= approachDueNanos) {
            approachDueNanos = nowNanos + host.settings().timing().heartbeatNanos();
            local.merge.approachMembers(nowNanos);
        }
        if (nowNanos - excludedNanos > host.settings().timing().suspicionNanos()) {
            stalled(excluded.get() + ", and this member keeps its state until it has found one that has the group's");
        }
    }

    @Override
    public void stalled(String why) {
        stalled(why, true);
    }

    /** This node can't take part as long as this protocol is being replaced here. */
    void replaces(String type) {
        stalled("protocol '" + type + "' is being replaced at this node", false);
    }

    private void stalled(String why, boolean forceable) {
        isForceable = forceable;
        if (!why.equals(stalled)) {
            blockedDueNanos = stalled.isEmpty() ? local.now() + BLOCKED_NANOS : blockedDueNanos;
            stalled = why;
            LOG.info("group={} state={} why=\"{}\"", local.name(), why.isEmpty() ? "active" : "blocked", why);
            tellState();
        }
    }

    /** Called at every tick. */
    void tick(long nowNanos) {
        endIfExcluded(nowNanos);
        if (!stalled.isEmpty() && host.group().state() == State.ACTIVE) {
            tellState();
        }
    }

    /** Reports again whether the group can continue, after something else was reported. */
    void tellState() {
        boolean goesOn = stalled.isEmpty();
        if (!goesOn && host.group().state() == State.ACTIVE && local.now() < blockedDueNanos) {
            return;
        }
        String trouble = local.storage.warning();
        String stopped = local.orderingWatchdog.trouble();
        if (goesOn && !stopped.isEmpty()) {
            host.group().state(State.BLOCKED, trouble.isEmpty() ? stopped : trouble);
            return;
        }
        if (goesOn) {
            host.group()
                    .state(
                            State.ACTIVE,
                            Stream.of(trouble, local.merge.warning(), local.sponsor.warning())
                                    .filter(text -> !text.isEmpty())
                                    .findFirst()
                                    .orElse(""));
        } else {
            String denial = local.merge.denial();
            String advice = !denial.isEmpty()
                    ? "; " + denial
                    : isForceable ? ". " + local.crashReports.missingReports() + forceAdvice() : "";
            host.group().state(State.BLOCKED, stalled + (trouble.isEmpty() ? advice : ". " + trouble));
        }
    }

    /** What an operator can do if the nodes that this one waits for never return, and what that may lose. */
    String forceAdvice() {
        Set<String> forgetful = local.remainingCopies.forgetful();
        Set<String> unheard = local.remainingCopies.unheard();
        String further = unheard.isEmpty()
                ? ""
                : " and " + String.join(", ", unheard) + ", which may have the group's state, too,";
        String condition = forgetful.isEmpty()
                ? "If the missing nodes" + further + " never return, and do not continue without this one either"
                : String.join(", ", forgetful)
                        + " returned without files (see consort.data), and can't say who else may have the group's state. If nobody has";
        return condition + ", force the group with: " + forceCommand()
                + ", or in Java with Group.changeStack. It then continues with what the nodes in reach have, and what only the others have is lost";
    }

    /** The command that starts the group's present protocol anew. */
    String forceCommand() {
        org.consort.ProtocolStack present = published();
        StringBuilder words = new StringBuilder(present.protocol());
        new TreeMap<>(present.settings())
                .forEach((key, value) ->
                        words.append(' ').append(key).append('=').append(value));
        return "consort shell \"stack set " + local.name() + " " + words + " --force\"";
    }

    @Override
    public void collected(Tally tally) {
        local.votes.collected(tally);
    }

    @Override
    public void readable(long token) {
        local.reads.readable(token);
    }

    @Override
    public boolean leavesOut(Collection<MemberId> members) {
        return local.crashReports.leavesOut(members);
    }

    @Override
    public void complain(MemberId peer, String why) {
        local.suspicions.complain(peer, why, local.now());
    }

    @Override
    public void tally(Slab slab, int offset, int length, long index) {
        int own = local.phase() == LocalMember.Phase.MEMBER ? local.ordinal() : -1;
        local.applier.models().tallied(local.votes.tallied(new ByteReader(slab, offset, length), own), index);
    }

    @Override
    public void stack(ByteReader payload, Member origin, long index) {
        local.stackChange.entry(payload, origin, index);
    }
}
