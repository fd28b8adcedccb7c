package org.consort.host.member;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.admission.discovery.GroupSearch;
import org.consort.host.admission.policy.Listing;
import org.consort.host.admission.retained.CrashReports;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member from serving when the platform may have removed it, because other nodes then continue without it. It serves while the {@link Listing}
 * confirms it. If the lookups fail, it also serves while its group is <em>complete</em>: no node outside it may have the state. Group's thread.
 */
final class SelfFencing implements MembershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(SelfFencing.class);

    private final MemberContext context;
    private final GroupState state;
    private final Peers peers;
    private final GroupSearch search;
    private final CrashReports crashReports;
    private final Listing listing;

    /** Members that were out of contact a moment ago. They may have continued without this one, which takes a while to find out. */
    private final Map<MemberId, Long> doubtedUntilNanos = new HashMap<>();

    private long joinedNanos;
    private long tickedNanos;
    private long forces;
    private boolean isFenced;

    SelfFencing(MemberContext context, GroupState state, Peers peers, GroupSearch search, CrashReports crashReports) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.search = search;
        this.crashReports = crashReports;
        this.listing = search.listing();
    }

    @Override
    public void joined(View view) {
        joinedNanos = context.now();
        tickedNanos = joinedNanos;
        forces = View.forces(view.line());
        tick(joinedNanos);
    }

    /** An operator who forces the group says that the missing nodes have ended. */
    @Override
    public void epochBegan(View view, Cause cause) {
        if (listing.isEnabled() && View.forces(view.line()) > forces) {
            forces = View.forces(view.line());
            crashReports.missingHaveEnded();
        }
    }

    void tick(long nowNanos) {
        if (!listing.isEnabled() || state.isDurable()) {
            return;
        }
        boolean isComplete = findDoubted(nowNanos) && state.missing().names().isEmpty();
        List<String> trusted = new ArrayList<>();
        state.view().members().stream()
                .filter(member -> !doubtedUntilNanos.containsKey(member.id()))
                .forEach(member -> trusted.addAll(member.addresses().values()));
        search.watchListing(trusted, nowNanos);
        long untilNanos =
                isComplete && !listing.isDenied() ? nowNanos + listing.leaseNanos() : listing.confirmedUntilNanos();
        if (nowNanos < untilNanos) {
            isFenced = false;
            state.fence(untilNanos, "");
        } else {
            stopServing(untilNanos, nowNanos);
        }
    }

    /** Returns true if no member is doubted. */
    private boolean findDoubted(long nowNanos) {
        boolean wasPaused = nowNanos - tickedNanos > listing.leaseNanos();
        tickedNanos = nowNanos;
        for (Peer peer : peers.members()) {
            if (wasPaused || peer.isSuspected() || peer.isPausing(nowNanos)) {
                doubtedUntilNanos.put(peer.id, nowNanos + listing.quietNanos());
            }
        }
        doubtedUntilNanos
                .entrySet()
                .removeIf(each -> each.getValue() <= nowNanos || !state.view().contains(each.getKey()));
        return doubtedUntilNanos.isEmpty();
    }

    /** A member that is not listed ends, so that it can't win a merge. Its node retains the state, in case the lookups list it again. */
    private void stopServing(long sinceNanos, long nowNanos) {
        String why = "other nodes may continue without this one, because " + listing.whyUnconfirmed();
        if (!isFenced) {
            isFenced = true;
            LOG.warn("CONSORT-H309 group={} member={} stops serving: {}", context.name(), context.self(), why);
        }
        state.fence(sinceNanos, why);
        if (listing.isDenied() && nowNanos - joinedNanos >= listing.leaseNanos()) {
            context.finish(End.RENEWED, why);
        }
    }
}
