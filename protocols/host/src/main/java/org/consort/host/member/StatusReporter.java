package org.consort.host.member;

import java.util.List;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.View;
import org.consort.host.context.ForceAdvice;
import org.consort.host.context.MemberContext;
import org.consort.host.context.MembershipListener;
import org.consort.host.join.Sponsor;
import org.consort.host.membership.CrashReports;
import org.consort.host.merge.PartitionMerge;
import org.consort.host.ordering.Backpressure;
import org.consort.host.ordering.OrderingWatchdog;
import org.consort.host.recovery.RemainingCopies;
import org.consort.host.state.GroupState;
import org.consort.host.storage.LogStorage;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives what users see, the {@link org.consort.host.context.GroupStatus}, from the changes of the membership and from
 * the warnings of the parts. Group's thread.
 */
final class StatusReporter implements MembershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(StatusReporter.class);

    private final MemberContext context;
    private final GroupState state;
    private final LogStorage storage;
    private final OrderingWatchdog orderingWatchdog;
    private final Backpressure backpressure;
    private final PartitionMerge merge;
    private final Sponsor sponsor;
    private final CrashReports crashReports;
    private final RemainingCopies remainingCopies;
    private String policyWarning = "";

    StatusReporter(
            MemberContext context,
            GroupState state,
            LogStorage storage,
            OrderingWatchdog orderingWatchdog,
            Backpressure backpressure,
            PartitionMerge merge,
            Sponsor sponsor,
            CrashReports crashReports,
            RemainingCopies remainingCopies) {
        this.context = context;
        this.state = state;
        this.storage = storage;
        this.orderingWatchdog = orderingWatchdog;
        this.backpressure = backpressure;
        this.merge = merge;
        this.sponsor = sponsor;
        this.crashReports = crashReports;
        this.remainingCopies = remainingCopies;
    }

    @Override
    public void joined(View view, Arrival how) {
        context.notes().wasWith(List.of());
        context.status()
                .entered(
                        view,
                        state.namedStack(),
                        state.epoch(),
                        state.protocol().statistics());
        policyWarning = context.settings().policyWarning(view);
        if (!policyWarning.isEmpty()) {
            LOG.warn("CONSORT-H117 group={} member={} {}", context.name(), context.self(), policyWarning);
            context.status().state(Group.State.ACTIVE, policyWarning);
        }
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        context.status().installed(view);
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        if (cause == Cause.FORCED) {
            context.status().installed(view);
        } else if (cause == Cause.MIGRATED) {
            context.status().moved(view, state.mainPath().transport);
        }
        context.status()
                .stackChanged(
                        state.namedStack(), state.epoch(), state.protocol().statistics());
    }

    /** Reports a stall as soon as it has lasted long enough. */
    void checkStall() {
        if (!state.stalled().isEmpty() && context.status().state() == Group.State.ACTIVE) {
            report();
        }
    }

    /** Reports whether the group can continue, and why not, or what else an operator has to know. */
    void report() {
        if (state.isBrieflyStalled() && context.status().state() == Group.State.ACTIVE) {
            return;
        }
        String stalled = state.stalled();
        String trouble = storage.warning();
        String stopped = orderingWatchdog.warning();
        if (!stalled.isEmpty()) {
            context.status().state(Group.State.BLOCKED, stalled + (trouble.isEmpty() ? advice() : ". " + trouble));
        } else if (!stopped.isEmpty()) {
            context.status().state(Group.State.BLOCKED, firstOf(trouble, stopped));
        } else {
            String warning = firstOf(
                    trouble,
                    storage.quarantineWarning(),
                    merge.warning(),
                    sponsor.warning(),
                    backpressure.warning(),
                    policyWarning);
            context.status().state(Group.State.ACTIVE, warning);
        }
    }

    /** What an operator can do about a stall, to be appended to its reason; empty if there is nothing. */
    private String advice() {
        String denial = merge.denial();
        if (!denial.isEmpty()) {
            return "; " + denial;
        }
        if (state.forceable().isEmpty()) {
            return "";
        }
        return ". " + crashReports.missingReports()
                + new ForceAdvice(context.name(), state.namedStack())
                        .text(remainingCopies.withoutFiles(), remainingCopies.unheard());
    }

    private static String firstOf(String... warnings) {
        return Stream.of(warnings).filter(text -> !text.isEmpty()).findFirst().orElse("");
    }
}
