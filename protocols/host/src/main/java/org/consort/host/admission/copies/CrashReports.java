package org.consort.host.admission.copies;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.runtime.CrashReporter;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.RetainedState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.slf4j.Logger;

/**
 * Exchanges crash reports with the other nodes, and draws the conclusions from theirs; see {@link CrashReport}. A
 * report lets the surviving members decide whether they may continue without the dead member. If only the process dies,
 * the {@link CrashReporter} sends the report. If the whole machine fails, the node sends the report after its restart,
 * from the file that holds this member's last view. {@link OwnCrashReport} keeps both up to date. Runs on the group's
 * thread.
 */
public final class CrashReports implements MembershipListener {

    private static final Logger LOG = PlainTextLogger.of(CrashReports.class);
    private static final int EARLY_LIMIT = 64;

    private final MemberContext context;
    private final GroupState state;
    private final RetainedState retained;
    private final Peers peers;
    private final FrameSender sender;
    private final Epochs epochs;
    private final OwnCrashReport own;
    private final long announceNanos;
    /**
     * Crash reports of nodes that are not in this member's view yet. Such a node may have died while it was being
     * admitted, and then appears in the next view.
     */
    private final Map<MemberId, CrashReport> early = new LinkedHashMap<>();

    private long nextAnnouncementNanos = Long.MIN_VALUE;

    public CrashReports(
            MemberContext context,
            GroupState state,
            RetainedState retained,
            Peers peers,
            FrameSender sender,
            Epochs epochs,
            OwnCrashReport own) {
        this.context = context;
        this.state = state;
        this.retained = retained;
        this.peers = peers;
        this.sender = sender;
        this.epochs = epochs;
        this.own = own;
        this.announceNanos = context.settings().timing().joinRetryNanos() / 2;
    }

    // ---- sending reports

    /**
     * Repeats crash reports periodically; called at every tick. A node that is searching for the group sends the
     * reports of its earlier incarnations to all reachable nodes. A member forwards the reports of dead members to the
     * other members until a view removes the dead members, because the crash reporter may not have reached every
     * member.
     */
    public void tick(long nowNanos) {
        if (nowNanos < nextAnnouncementNanos) {
            return;
        }
        nextAnnouncementNanos = nowNanos + announceNanos;
        if (context.isJoining()) {
            context.notes().reports().forEach(report -> send(report, peers.all(), nowNanos));
            return;
        }
        for (Peer dead : peers.members()) {
            CrashReport report = dead.crashReport();
            if (report != null) {
                send(report, peers.members(), nowNanos);
            }
        }
    }

    /**
     * Sends the reports of this node's earlier incarnations to a node that has asked to join. That node needs them with
     * the response, to tell whether its saved state is outdated.
     */
    public void sendOwnReports(MemberId to, long nowNanos) {
        for (CrashReport report : context.notes().reports()) {
            sender.send(to, FrameKind.CRASH_REPORT, report.write(new ByteWriter()), nowNanos);
        }
    }

    /**
     * Sends the other members this member's crash report, because this member is about to end while its process
     * continues.
     *
     * @param agreed whether the other members have agreed on a view without this member, so that none of them waits for
     *     the report
     * @param isHandedOver whether this member has requested that view. The other members then have all its entries, and
     *     need not wait for a node that may never return
     */
    public void announceEnd(boolean agreed, boolean isHandedOver) {
        send(own.end(agreed, isHandedOver), peers.members(), context.now());
    }

    /**
     * Announces that this node has given up joining. The members may already count it as a member, so the report states
     * that it has taken no part in the protocol.
     */
    public void announceGivingUp() {
        // No report is needed before the joiner has received the group's state, because no member counts it until then.
        state.findView().ifPresent(view -> send(own.giveUp(view), peers.all(), context.now()));
    }

    private void send(CrashReport report, Collection<Peer> to, long nowNanos) {
        ByteWriter body = report.write(new ByteWriter());
        for (Peer peer : to) {
            if (peer.isOutboundUp()) {
                sender.send(peer.id, FrameKind.CRASH_REPORT, body, nowNanos);
            }
        }
    }

    // ---- crash reports of other members

    /**
     * Handles a crash report that another node has sent: either the dead member's own node, which may have restarted,
     * or a member that forwards the report.
     */
    public void onForwardedReport(MemberId from, ByteReader in, long nowNanos) {
        CrashReport report = CrashReport.read(in);
        in.atEnd();
        Peer sender = peers.find(from);
        boolean isOwn = from.equals(report.member()) || from.succeeds(report.member());
        if (!isOwn && (sender == null || !sender.isMember())) {
            throw new MalformedException(
                    "a crash report of " + report.member() + " from " + from + ", which is not a member");
        }
        Peer reported = peers.find(report.member());
        if (from.succeeds(report.member()) && reported != null && (sender == null || reported.isAliveBeside(sender))) {
            LOG.debug(
                    "group={} {} reports that {} crashed, but it is alive at {}",
                    context.name(),
                    from,
                    reported.id,
                    reported.address());
            return;
        }
        accept(report, nowNanos);
    }

    /** Handles a crash report that the dead member's crash reporter has sent. */
    public void reported(MemberId dead, byte[] content, long nowNanos) {
        ByteReader in = ByteReader.of(content);
        CrashReport report = CrashReport.read(in);
        in.atEnd();
        if (!report.member().equals(dead)) {
            throw new MalformedException("a crash report of " + report.member() + " on behalf of " + dead);
        }
        accept(report, nowNanos);
    }

    private void accept(CrashReport report, long nowNanos) {
        retained.saved().ifPresent(saved -> saved.noteEnded(report));
        // Updates the last-view file, because the crashed node has retained no state and no longer counts as missing.
        // If that node is about to rejoin, the next view that is written either includes it as a member or no longer
        // has its name.
        if (!report.isRetained() && state.missing().crashed(report.member()) && context.isServing()) {
            own.write();
        }
        Peer peer = peers.find(report.member());
        if (!context.isServing() || peer == null || !peer.isMember()) {
            early.put(report.member(), report);
            if (report.isOfJoiner() && context.isServing()) {
                // The protocol may already count the joiner as a member, in a view that is not committed yet.
                epochs.crashed(report.member(), nowNanos);
                epochs.neverEntered(report.member(), nowNanos);
            }
            if (early.size() > EARLY_LIMIT) {
                early.remove(early.keySet().iterator().next());
            }
            return;
        }
        if (peer.crashReport() != null) {
            return;
        }
        LOG.info("group={} member={} crashed, as reported: {}", context.name(), peer.id, report);
        peer.crashReported(report);
        peers.crashed(peer);
        checkContact(peer);
        send(report, peers.members(), nowNanos);
    }

    private void checkContact(Peer dead) {
        CrashReport report = dead.crashReport();
        if (report != null && report.showsContact(context.self(), state.view(), epochs.number())) {
            dead.diedInContact();
            peers.markDirty();
        }
    }

    /**
     * Returns advice about the members that seem to have crashed without a crash report, for the status message of a
     * blocked group. Returns an empty string if there are none.
     */
    public String missingReports() {
        String names = peers.members().stream()
                .filter(peer -> peer.refusesConnections() && !peer.hasCrashed() && peer.crashReport() == null)
                .map(peer -> peer.id.name())
                .sorted()
                .collect(Collectors.joining(", "));
        return names.isEmpty()
                ? ""
                : "Connections to " + names
                        + " are refused, but no crash report has arrived. Keep this node running. Check the firewall, or start "
                        + names
                        + " again with the same data directory. If a node could not run its crash reporter,"
                        + " CONSORT-H411 in that node's log says what to configure. ";
    }

    @Override
    public void joined(View view) {
        entered(view);
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        entered(view);
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        entered(view);
    }

    @Override
    public void protocolReplaced(View view) {
        entered(view);
    }

    /**
     * Checks the reports of dead members again in a new view or epoch, because a dead member that was ahead of this
     * member may no longer be ahead.
     */
    private void entered(View view) {
        peers.members().forEach(this::checkContact);
        for (Member member : view.members()) {
            Optional.ofNullable(early.remove(member.id())).ifPresent(report -> accept(report, context.now()));
        }
    }
}
