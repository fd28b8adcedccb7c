package org.consort.host.member;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import org.consort.host.admission.policy.MemberEnd;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.GroupStatus.ProtocolFailure;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.Phase;
import org.consort.host.kernel.modules.InstalledProtocol;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.RetainedState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.protocol.ProtocolFactory;
import org.slf4j.Logger;

/**
 * Shuts a member down, whatever the reason: it decides what happens to the member's state, notifies the other members,
 * and closes all components in order. Runs on the group's thread, or on the watchdog's thread if the group's thread
 * hangs.
 */
final class Ending {
    private static final Logger LOG = PlainTextLogger.of(Ending.class);

    private final Parts parts;
    private final MemberContext context;
    private final MemberOwner owner;
    private final GroupState state;
    private final RetainedState retained;
    private final Queue<Runnable> closingSteps = new ArrayDeque<>();
    private Optional<ProtocolFailure> protocolFailure = Optional.empty();

    /** Runs only after the failure is in the status, because the switch to another version clears it there. */
    private volatile Runnable rejectProtocol = () -> {};

    Ending(Parts parts, MemberOwner owner) {
        this.parts = parts;
        this.context = parts.context;
        this.owner = owner;
        this.state = parts.state;
        this.retained = parts.retained;
    }

    /**
     * Ends this member: completes pending requests, closes all components, and leaves it to the group to start the next
     * incarnation.
     */
    void finish(End asked, String because) {
        if (context.hasEnded()) {
            return;
        }
        End end = switch (asked) {
            case EXCLUDED -> excluded();
            case FAILED -> failed();
            default -> asked;
        };
        protocolFailure.ifPresent(context.status()::protocolFailed);
        rejectProtocol.run();
        String why = end == End.EJECTED ? context.ejection() : because;
        long now = context.now();
        boolean restoring = parts.joiner.isRestoring();
        List<String> addresses = new ArrayList<>(parts.peers.addresses());
        addresses.addAll(end == End.MOVED ? parts.search.addresses() : List.of());
        // Steps may be left over from an earlier attempt that ran out of memory.
        closingSteps.clear();
        settleState(end);
        // This is only announced on the group's thread. On another thread it might be wrong, because the group's thread
        // may be entering a view at this moment.
        if (context.isJoining()
                && !parts.recovery.hasLog()
                && context.executor().isCurrent()) {
            parts.crashReports.announceGivingUp();
        }
        boolean hasLeft = context.isServing() && announceEnd(end, why);
        Runnable last = () -> stopModels(end, why, addresses, now);
        Collections.addAll(
                closingSteps,
                () -> LOG.info("group={} member={} ends={} why=\"{}\"", context.name(), context.self(), end, why),
                () -> context.executors().callbacks().execute(parts.submissions.close(why, this::reportUnfinished)),
                parts.joiner::close,
                parts.sponsor::close,
                parts.retention::close,
                () -> parts.stackChange.giveUp(why),
                () -> parts.reads.close(why),
                () -> parts.direct.close(why),
                parts.forcedChange::close,
                parts.driver::close,
                parts.epochs::close,
                parts.storage::close,
                parts.recovery::close,
                parts.protocolUpdate::close,
                parts.transportUpdate::close,
                parts.lastView::close,
                () -> parts.ownReport.close(hasLeft),
                parts.sender::close,
                parts.paths::close,
                // The last step waits for a running restore, so that the next incarnation's state machines are created
                // only when nothing uses the current ones.
                restoring ? () -> context.executors().transfer().execute(last) : last);
        context.enter(Phase.ENDED);
        runClosingSteps();
    }

    /**
     * Runs the remaining closing steps. An exception in one step does not keep the other steps from running, and after
     * a hang, the watchdog continues with the next step.
     */
    private void runClosingSteps() {
        while (!closingSteps.isEmpty()) {
            try {
                closingSteps.remove().run();
            } catch (Exception | Error e) {
                logUnclean(e);
            }
        }
    }

    private void logUnclean(Throwable cause) {
        try {
            LOG.error(
                    "CONSORT-H107 group={} member={} failed to shut down cleanly",
                    context.name(),
                    context.self(),
                    cause);
        } catch (OutOfMemoryError again) {
            // The log message is dropped, because the remaining closing steps matter more.
        }
    }

    private void reportUnfinished(int submissions) {
        if (submissions > 0) {
            // A failure to log must not keep the submissions from failing.
            context.executors().callbacks().execute(() -> {
                context.counters().add(Count.CALLS_REFUSED, submissions);
                LOG.warn(
                        "CONSORT-H131 group={} member={} has ended with {} unfinished submissions, which may be lost"
                                + " unless their callers check the futures",
                        context.name(),
                        context.self(),
                        submissions);
            });
        }
    }

    /** Retains, rescues or drops the member's state, as {@link MemberEnd#fate} decides. */
    private void settleState(End end) {
        if (parts.applier.isApplying() && state.machines().missingModel().isPresent() && retained.isResumed()) {
            // The retained copy is useless, because the state machines have taken it over and have stopped in the
            // middle of a block.
            retained.discard();
        }
        boolean isMember = context.isServing();
        MemberEnd facts = new MemberEnd(
                end == End.LEFT && parts.applier.isApplying() ? End.FAILED : end,
                owner.request(),
                context.isEjected() && context.distrusted().get(),
                state.excluded().isPresent()
                        && !state.isAlone()
                        && state.missing().names().isEmpty());
        switch (facts.fate()) {
            case KEEP -> keep(isMember);
            case KEEP_FOR_FULL_TRANSFER -> {
                context.distrusted().set(true);
                keep(isMember);
                retained.requireFullTransfer();
            }
            case RESCUE -> rescue(end, isMember);
            case DROP -> {}
        }
    }

    private void keep(boolean isMember) {
        retained.retainAgain(state);
        if (isMember) {
            retained.retainAsFallback(state, protocolFailure.isPresent());
        }
    }

    private void rescue(End end, boolean isMember) {
        if (retained.saved().isPresent()) {
            // The state stays in its files, so that the node can continue with it once the fault is corrected.
            return;
        } else if (retained.index() > 0 && !retained.isResumed()) {
            retained.save();
        } else if ((isMember || retained.index() > 0)
                && !state.isOnDisk()
                && state.lineage().entries() > 0) {
            closingSteps.add(() -> owner.rescue().saveFailed(state));
        }
        if (end == End.DIVERGED) {
            // The retained state is kept, because the other side may fail before this node has received that side's
            // state.
            context.counters().add(Count.DIVERGENCES);
            retained.requireFullTransfer();
        } else {
            retained.discard();
        }
    }

    /**
     * Stops the state machines, and notifies the group. This is the last step, after which the group may start the next
     * incarnation.
     */
    private void stopModels(End end, String why, List<String> addresses, long now) {
        try {
            owner.models().setMissingModel(end == End.FAILED ? state.machines().missingModel() : Optional.empty());
            state.machines().stop();
            parts.modelUpdates.close();
        } catch (Exception | Error e) {
            LOG.error("CONSORT-H105 group={} member={} a model failed to stop", context.name(), context.self(), e);
        } finally {
            owner.ended(end, why, addresses, now);
            context.over().complete(null);
        }
    }

    /**
     * Announces to the other members that this member ends, unless they know already, and records their names. Returns
     * true if this member has left the group cleanly, so that no member waits for it.
     */
    private boolean announceEnd(End end, String why) {
        context.notes().leftView(end);
        if (end == End.FAILED || end == End.PROTOCOL_FAILED) {
            parts.statistics.announceFailure(why);
        }
        boolean agreed = state.excluded().isPresent() || state.isAlone();
        // An exclusion after the end of this member's epoch has not changed the view, so the other members still need
        // the report.
        boolean isKnown = agreed && parts.peers.members().stream().noneMatch(peer -> peer.epoch() > state.epoch());
        parts.crashReports.announceEnd(isKnown, isKnown && end == End.LEFT && !state.isAlone());
        if (end == End.LEFT && agreed) {
            return true;
        }
        if (context.notes().others().isEmpty()) {
            context.notes().wasWith(state.otherNames());
        }
        return false;
    }

    void protocolFailed(ProtocolFactory factory, String why) {
        if (!context.hasEnded() && protocolFailure.isEmpty() && !parts.applier.isApplying()) {
            String message = InstalledProtocol.describe(factory) + " has failed";
            protocolFailure =
                    Optional.of(new ProtocolFailure(factory.type(), message, parts.recovery.hasProtocolFailed()));
            rejectProtocol = () -> context.modules().reject(factory, why);
            context.counters().add(Count.PROTOCOL_FAILURES);
            LOG.error("CONSORT-H119 group={} member={} {}: {}", context.name(), context.self(), message, why);
            // Also ends the member through a task, in case some caller catches the exception.
            context.execute(() -> finish(End.FAILED, why));
        }
    }

    /**
     * Returns the precise cause for a member that has failed. A protocol failure is distinguished, because a protocol's
     * bug may affect all members at once, so the state has to outlive the member.
     */
    private End failed() {
        if (parts.joiner.receiver().isPresent()
                && parts.applier.isApplying()
                && state.machines().missingModel().isPresent()) {
            // The group has added a model during the state transfer. It refuses this node until that model is installed
            // here too.
            return End.MUST_REJOIN;
        }
        return protocolFailure.isPresent() && !parts.applier.isApplying() ? End.PROTOCOL_FAILED : End.FAILED;
    }

    private End excluded() {
        if (context.isLeaveRequested()) {
            return End.LEFT;
        }
        return context.isEjected() ? End.EJECTED : End.EXCLUDED;
    }

    /**
     * Ends this member on behalf of its hung thread, or completes the shutdown in which that thread hangs. Called by
     * the watchdog.
     */
    void threadLost(String why) {
        context.guard().close();
        finish(protocolFailure.isPresent() || parts.applier.isApplying() ? End.FAILED : End.MUST_REJOIN, why);
        runClosingSteps();
    }
}
