package org.consort.host.member;

import java.util.HashMap;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.admission.discovery.GroupSearch;
import org.consort.host.admission.join.Sponsor;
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
 * Keeps a member from serving when the platform may have removed it, because other nodes then continue without it. It
 * serves while the {@link Listing} confirms it. If the lookups fail, it goes on serving while its group is
 * <em>complete</em>: no node outside it may have the state, and all members are in contact. Once it has stopped, it
 * needs a lookup. Group's thread.
 */
final class SelfFencing implements MembershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(SelfFencing.class);
    private static final String REPLACED =
            "the lookup of the seeds lists fewer members than found.quorum, and other nodes that may have replaced them";

    private final MemberContext context;
    private final GroupState state;
    private final Peers peers;
    private final GroupSearch search;
    private final CrashReports crashReports;
    private final Sponsor sponsor;
    private final Listing listing;

    /** A longer gap between two ticks is a pause of this process. */
    private final long pauseNanos;

    private final Map<MemberId, Contact> contacts = new HashMap<>();
    private long joinedNanos;
    private long tickedNanos;
    private long resumedNanos = Long.MIN_VALUE / 2;

    /**
     * Frames that arrive now were sent at about this time, or later. It stands still while those from before a pause
     * are read.
     */
    private long sentNanos;

    private long servesUntilNanos;
    private long forces;
    private boolean isFenced;

    /** When another member last worked with this one. */
    private static final class Contact {
        long nanos;
        long frames;

        /** A member that was suspected may have continued without this one, which takes a while to find out. */
        long doubtedUntilNanos = Long.MIN_VALUE;

        Contact(long nanos) {
            this.nanos = nanos;
        }
    }

    SelfFencing(
            MemberContext context,
            GroupState state,
            Peers peers,
            GroupSearch search,
            CrashReports crashReports,
            Sponsor sponsor) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.search = search;
        this.crashReports = crashReports;
        this.sponsor = sponsor;
        this.listing = search.listing();
        this.pauseNanos = context.settings().timing().suspicionNanos() / 3;
    }

    @Override
    public void joined(View view) {
        joinedNanos = context.now();
        tickedNanos = joinedNanos;
        sentNanos = joinedNanos;
        // A side that admits a node has a lease. Until the first tick has run, so has this member. A founder has its
        // own, in which the others join.
        servesUntilNanos = view.size() == 1 ? Math.max(joinedNanos + 1, listing.leaseEndNanos()) : joinedNanos + 1;
        forces = View.forces(view.line());
        tick(joinedNanos);
    }

    /** An operator who forces the group says that the missing nodes have ended. */
    @Override
    public void epochBegan(View view, Cause cause) {
        if (listing.isEnabled() && View.forces(view.line()) > forces) {
            forces = View.forces(view.line());
            crashReports.missingHaveEnded();
            servesUntilNanos = context.now() + listing.leaseNanos();
        }
    }

    void tick(long nowNanos) {
        if (!listing.isEnabled() || state.isDurable()) {
            return;
        }
        updateContacts(nowNanos);
        Map<String, Long> contactNanos = new HashMap<>();
        long completeNanos = sentNanos;
        for (Member member : state.view().members()) {
            Contact contact = contacts.get(member.id());
            long lastNanos = contact == null ? nowNanos : contact.nanos;
            member.addresses().values().forEach(address -> contactNanos.put(address, lastNanos));
            completeNanos = Math.min(completeNanos, lastNanos);
        }
        search.watchListing(contactNanos, nowNanos);
        // Until then, founders have not waited long enough since the lookup that gave this member its lease.
        boolean hasLapsed = nowNanos >= servesUntilNanos + listing.quietNanos() - listing.leaseNanos();
        boolean isReplaced = listing.mayBeReplaced(context.settings().foundQuorum(), sponsor.joiners(), hasLapsed);
        if (nowNanos < servesUntilNanos && state.missing().names().isEmpty() && !isReplaced && !listing.isDenied()) {
            servesUntilNanos = Math.max(servesUntilNanos, completeNanos + listing.leaseNanos());
        }
        if (!isReplaced) {
            servesUntilNanos = Math.max(servesUntilNanos, listing.leaseEndNanos());
        }
        if (nowNanos < servesUntilNanos) {
            isFenced = false;
            state.fence(servesUntilNanos, "");
        } else {
            stopServing(
                    isReplaced ? REPLACED : listing.whyUnconfirmed(),
                    isReplaced && hasLapsed || listing.isDenied(),
                    nowNanos);
        }
    }

    private void updateContacts(long nowNanos) {
        if (nowNanos - tickedNanos > pauseNanos) {
            resumedNanos = nowNanos;
        } else if (tickedNanos - resumedNanos > pauseNanos) {
            sentNanos = tickedNanos;
        }
        tickedNanos = nowNanos;
        contacts.keySet().removeIf(id -> !state.view().contains(id));
        for (Peer peer : peers.members()) {
            Contact contact = contacts.computeIfAbsent(peer.id, id -> new Contact(sentNanos));
            if (peer.isSuspected()) {
                contact.doubtedUntilNanos =
                        nowNanos + context.settings().timing().suspicionNanos();
            } else if (peer.receivedFrames() != contact.frames && nowNanos >= contact.doubtedUntilNanos) {
                contact.nanos = sentNanos;
            }
            contact.frames = peer.receivedFrames();
        }
    }

    /**
     * A member that is not listed, or may have been replaced, ends, so that it can't win a merge. Its node retains the
     * state, in case the lookups list it again.
     */
    private void stopServing(String reason, boolean isDenied, long nowNanos) {
        String why = "other nodes may continue without this one, because " + reason;
        if (!isFenced) {
            isFenced = true;
            LOG.warn("CONSORT-H309 group={} member={} stops serving: {}", context.name(), context.self(), why);
        }
        state.fence(servesUntilNanos, why);
        if (isDenied && nowNanos - joinedNanos >= listing.leaseNanos()) {
            context.finish(End.MUST_REJOIN, why);
        }
    }
}
