package org.consort.host.member;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.PlainText;
import org.consort.Statistics;
import org.consort.View;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.metrics.LatencyHistogram;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.MemberReport;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.peers.FailureDetector;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.peers.ResponseTimeout;
import org.consort.host.kernel.peers.SilenceDetector;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteWriter;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Exchanges periodic status reports with the other members, and publishes statistics about them: the status that each
 * member reports, the state of the links with it, and why former members have left. So any single member can show the
 * whole group. Runs on the group's thread, except for {@link #describe}.
 */
final class MemberStatistics implements MembershipListener {

    private static final Logger LOG = PlainTextLogger.of(MemberStatistics.class);
    private static final int REASON_LIMIT_CHARS = 300;
    private static final long STATISTICS_NANOS = 1_000_000_000L;
    private static final int REMEMBERED = 32;
    private static final String WINDOW = ".window.used.bytes";

    private final MemberContext context;
    private final GroupState state;
    private final Peers peers;
    private final FrameSender sender;
    private final FailureDetector detector;
    private final SilenceDetector silence;
    private final ResponseTimeout response;
    private final Epochs epochs;
    private final Map<MemberId, ReceivedReport> heard = new HashMap<>();
    private final Map<MemberId, Departure> gone = new LinkedHashMap<>();
    private volatile List<Consumer<Statistics.Builder>> published = List.of();
    private volatile Map<String, Departure> departuresByName = Map.of();
    private volatile boolean hasLastCopy;
    private MemberReport.Capacity reported;
    private long windowBytes;
    private long nextStatisticsNanos;

    /**
     * A report that was received from another member.
     *
     * @param report the report as it was sent
     * @param atNanos when the report arrived
     * @param behind how many more entries this member had delivered than the sender; negative if it had delivered fewer
     * @param roundTripNanos the round-trip time to the sender; 0 if it is not known yet
     */
    private record ReceivedReport(MemberReport report, long atNanos, long behind, long roundTripNanos) {}

    /** Why a member has left the view. */
    private enum Departure {
        EJECTED,
        DIED,
        SILENT,
        LEFT,
        /** The member did not ask to leave, and this member has not suspected it. */
        EXCLUDED,
        /** This node has ended its own incarnation, in order to join again. */
        REJOINED,
        /** The group's version level has no notices that would tell {@link #LEFT} from {@link #EXCLUDED}. */
        UNKNOWN;

        String label() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    MemberStatistics(
            MemberContext context,
            GroupState state,
            Peers peers,
            FrameSender sender,
            FailureDetector detector,
            SilenceDetector silence,
            ResponseTimeout response,
            Epochs epochs) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.sender = sender;
        this.detector = detector;
        this.silence = silence;
        this.response = response;
        this.epochs = epochs;
        this.reported = context.memory().own();
    }

    /**
     * Called at every tick. Publishes the statistics once a second, and when the response timeout has risen or the
     * node's free memory has changed.
     */
    void tick(long now, long lateNanos) {
        context.status().leader(epochs.protocol().flatMap(protocol -> protocol.leader(state.view())));
        Environment environment = context.environment();
        boolean raised = response.tick(now, lateNanos, environment.collectionNanos(), environment.processorNanos());
        MemberReport.Capacity capacity = context.memory().own();
        if (raised || capacity.isFarFrom(reported) || now >= nextStatisticsNanos) {
            reported = capacity;
            nextStatisticsNanos = now + STATISTICS_NANOS;
            context.counters().set(Count.PAUSES_OWN, silence.ownPauses());
            epochs.protocol().ifPresent(p -> {
                Statistics ofProtocol = p.statistics();
                context.status().statistics(ofProtocol);
                sendReport(ofProtocol, now);
            });
        }
    }

    /** Sends this member's status report to the other members. */
    private void sendReport(Statistics ofProtocol, long nowNanos) {
        if (!context.isServing()) {
            return;
        }
        windowBytes = ofProtocol.number(state.namedStack().protocol() + WINDOW, 0);
        for (Peer peer : peers.members()) {
            if (peer.isOutboundUp()) {
                ReceivedReport last = heard.get(peer.id);
                long echo = last == null ? 0 : last.report().clock() + nowNanos - last.atNanos();
                sender.send(
                        peer.id, FrameKind.MEMBER_REPORT, own(nowNanos, echo).write(new ByteWriter()), nowNanos);
            }
        }
        publish();
    }

    private MemberReport own(long nowNanos, long echo) {
        LatencyHistogram pauses = context.counters().pauses();
        return new MemberReport(
                nowNanos,
                echo,
                state.lastIndex(),
                windowBytes,
                context.executors().callbacks().queuedBytes(),
                pauses.count(),
                pauses.lastMicros(),
                response.ownNanos(),
                context.memory().own());
    }

    /** Handles another member's report, and updates the response timeout and the memory capacity for that member. */
    void onReport(Peer from, MemberReport report, long nowNanos) {
        long roundTrip = report.echo() == 0 ? 0 : Math.max(0, nowNanos - report.echo());
        response.reported(from, report.responseNanos(), roundTrip);
        if (from.isMember()) {
            context.memory().reported(from.id.name(), report.capacity());
        }
        heard.put(from.id, new ReceivedReport(report, nowNanos, state.lastIndex() - report.index(), roundTrip));
    }

    /** Sends the other members the reason why this member has failed. They would otherwise only see a crash. */
    void announceFailure(String why) {
        ByteWriter body = new ByteWriter().putText(oneLine(why));
        for (Peer peer : peers.members()) {
            if (peer.isOutboundUp()) {
                sender.send(peer.id, FrameKind.FAILURE, body, context.now());
            }
        }
    }

    /**
     * Tells the other members that this member is about to leave at its own request. A view does not say why a member
     * is missing. The notice goes directly to each member, so it is ahead of the view, which needs an agreement first.
     */
    void announceLeave(long nowNanos) {
        if (state.levels().hasLeaveNotices()) {
            sender.toMembers(FrameKind.LEAVING, new ByteWriter(), nowNanos);
        }
    }

    /** Logs the reason that another member has sent for its failure. */
    void onFailureReport(Peer from, String why) {
        if (from.isMember() || from.wasMember()) {
            LOG.warn("CONSORT-H111 group={} member={} has failed: {}", context.name(), from.id, oneLine(why));
        }
    }

    private static String oneLine(String text) {
        return PlainText.line(text.substring(0, Math.min(text.length(), REASON_LIMIT_CHARS)));
    }

    @Override
    public void joined(View view) {
        context.memory().follow(view, state.voters().ids());
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        publish();
    }

    /**
     * Publishes the current statistics. It is also called when a view is installed, so that a listener can find out why
     * a member has left.
     */
    private void publish() {
        context.memory().follow(state.view(), state.voters().ids());
        heard.keySet().removeIf(id -> !state.view().contains(id));
        for (Peer peer : peers.all()) {
            if (peer.wasMember() && !peer.isMember()) {
                // A later DIED does not replace the first reason, because a silent member that rejoins also looks dead
                // once its next incarnation answers.
                gone.merge(peer.id, departureReason(peer), (first, now) -> now == Departure.DIED ? first : now);
            }
        }
        while (gone.size() > REMEMBERED) {
            gone.remove(gone.keySet().iterator().next());
        }
        List<Consumer<Statistics.Builder>> rows = new ArrayList<>();
        Map<String, Departure> departures = new HashMap<>();
        gone.forEach((id, why) -> {
            departures.put(id.name(), why);
            rows.add(all -> all.put(name(id, "left"), why.label()));
        });
        departuresByName = departures;
        // Lags are measured from the most advanced member, so this member is itself behind if another member is ahead
        // of it.
        long ahead = Math.max(
                0,
                heard.values().stream().mapToLong(each -> -each.behind()).max().orElse(0));
        MemberReport own = own(context.now(), 0);
        rows.add(all -> put(all, context.self(), own, ahead));
        for (Peer peer : peers.members()) {
            rows.add(rowOf(peer, heard.get(peer.id), ahead));
        }
        rows.add(all -> all.put("response.timeout.ms", own.responseNanos() / 1_000_000));
        hasLastCopy = state.hasLastCopy();
        published = rows;
    }

    /**
     * Returns the reason why a peer has left the view. A member that leaves gracefully closes its links in an orderly
     * way, so that its closed port is not taken as evidence of a crash.
     */
    private Departure departureReason(Peer peer) {
        if (peer.isEjected()) {
            return Departure.EJECTED;
        }
        if (peer.isGone()) {
            return Departure.DIED;
        }
        if (peer.hasDeparted()) {
            return Departure.SILENT;
        }
        if (peer.hasAnnouncedLeave()) {
            return Departure.LEFT;
        }
        return state.levels().hasLeaveNotices() ? Departure.EXCLUDED : Departure.UNKNOWN;
    }

    /** Returns the reason why an earlier incarnation of this node has left the view. */
    private static Departure departureReason(End end) {
        return switch (end) {
            case LEFT -> Departure.LEFT;
            case EXCLUDED -> Departure.EXCLUDED;
            case EJECTED -> Departure.EJECTED;
            case DIVERGED, MUST_REJOIN, FAILED, PROTOCOL_FAILED, MOVED -> Departure.REJOINED;
        };
    }

    private Consumer<Statistics.Builder> rowOf(Peer peer, @Nullable ReceivedReport last, long ahead) {
        boolean to = peer.isOutboundUp();
        boolean from = peer.isInboundUp();
        boolean suspected = detector.suspects(peer, context.now());
        long responseNanos =
                ResponseTimeout.of(peer, context.settings().timing().responseNanos());
        return all -> {
            all.put(name(peer.id, "link.to"), to);
            all.put(name(peer.id, "link.from"), from);
            all.put(name(peer.id, "suspected"), suspected);
            all.put(name(peer.id, "response.timeout.ms"), responseNanos / 1_000_000);
            if (last != null) {
                put(all, peer.id, last.report(), last.behind() + ahead);
                if (last.roundTripNanos() > 0) {
                    all.put(name(peer.id, "round.trip.us"), last.roundTripNanos() / 1000);
                }
            }
        };
    }

    private static void put(Statistics.Builder all, MemberId id, MemberReport report, long behind) {
        all.put(name(id, "behind"), Math.max(0, behind));
        all.put(name(id, "window.bytes"), report.windowBytes());
        all.put(name(id, "callbacks.bytes"), report.callbackBytes());
        all.put(name(id, "pause.count"), report.pauses());
        all.put(name(id, "pause.last.us"), report.pauseMicros());
    }

    private static String name(MemberId id, String what) {
        return "member." + id.name() + "." + what;
    }

    /** Adds the latest published statistics. May be called from any thread. */
    void describe(Statistics.Builder into) {
        published.forEach(row -> row.accept(into));
        context.notes()
                .lastEnd()
                .ifPresent(end -> into.put(
                        name(context.self(), "left"), departureReason(end).label()));
    }

    /**
     * Returns true if the last member with the given name that has left the view was proven dead. May be called from
     * any thread.
     */
    boolean hasCrashed(String name) {
        return departuresByName.get(name) == Departure.DIED;
    }

    /**
     * Returns true if, as of the latest statistics, the group's state is only in memory and no other reachable member
     * has it. May be called from any thread.
     */
    boolean hasLastCopy() {
        return hasLastCopy;
    }
}
