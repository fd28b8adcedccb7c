package org.consort.links;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.jspecify.annotations.Nullable;

/**
 * Decides when a link has to be replaced after a network failure. TCP doubles the pause between retransmissions, so
 * after the network has recovered, an old connection can stay silent for as long as the failure itself lasted.
 *
 * <p>A link is stalled if data was sent and the peer reports no progress. The detector then sends probes, which are
 * connections that are closed as soon as they are established. The peer's kernel answers probes even if the peer's
 * process is paused, and a slow network answers them late but in order. In both cases the link is kept. The link is
 * abandoned if probes are lost, or if the stall continues after {@link #ANSWER_LIMIT} answered probes. The second limit
 * is needed because a path that drops only large packets would look like a paused peer forever.
 *
 * <p>Time is counted in probes, so a pause of this process does not count against the peer.
 */
final class StallDetector {

    static final long STALL_NANOS = TimeUnit.MILLISECONDS.toNanos(250);

    static final long PROBE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * The interval between probes while the peer appears to be paused. It is long because probes queue in the accept
     * backlog of a paused peer's port, and must not fill that backlog.
     */
    static final long PAUSED_NANOS = TimeUnit.SECONDS.toNanos(1);

    /**
     * The number of consecutive lost probes that indicates a network failure. Congestion loses only single probes, and
     * after a shorter failure, TCP itself retransmits soon enough.
     */
    static final int LOST_LIMIT = 3;

    static final int PROBE_LIMIT = 20;

    /**
     * The number of answered probes, about ten seconds' worth, after which a link without progress is abandoned. The
     * handshake of a new link then shows whether large packets get through.
     */
    static final int ANSWER_LIMIT = 10;

    private final LinkEventLoop loop;
    private final Function<DialAttempt.Outcome, DialAttempt> probe;
    private final Consumer<String> giveUp;
    private final Runnable tick = this::tick;

    /** The probes that were sent since the link stalled or since a probe was last answered, oldest first. */
    private final List<DialAttempt> probes = new ArrayList<>();

    private LinkEventLoop.@Nullable ScheduledTask timer;

    /** How many probes had been sent when the peer first reported progress; 0 if it has not. */
    private int progressAt;

    /** How many probes were answered since the peer last reported progress. */
    private int answers;

    /**
     * Creates a detector.
     *
     * @param probe creates an attempt to the link's address, which is not started yet
     * @param giveUp is called with a reason to break the link
     */
    StallDetector(LinkEventLoop loop, Function<DialAttempt.Outcome, DialAttempt> probe, Consumer<String> giveUp) {
        this.loop = loop;
        this.probe = probe;
        this.giveUp = giveUp;
    }

    /** Starts the stall timer, unless it is already running. Called when data was sent on the link. */
    void sent() {
        if (timer == null) {
            timer = loop.schedule(tick, STALL_NANOS);
        }
    }

    /**
     * Handles a progress report from the peer. After a network failure, the first report may be an old report that was
     * retransmitted, so a second report is needed to end the stall.
     */
    void progressed() {
        if (probes.size() < LOST_LIMIT || (progressAt > 0 && progressAt < probes.size())) {
            reset();
        } else {
            progressAt = probes.size();
        }
    }

    /** Stops the stall timer, and cancels all probes. */
    void reset() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
        probes.forEach(DialAttempt::cancel);
        probes.clear();
        progressAt = 0;
        answers = 0;
    }

    private void tick() {
        if (probes.size() == PROBE_LIMIT) {
            boolean isSilent = progressAt == 0;
            reset();
            if (isSilent) {
                giveUp.accept("the peer's machine has not answered for "
                        + TimeUnit.NANOSECONDS.toMillis(PROBE_LIMIT * PROBE_NANOS) + " ms");
            }
            return;
        }
        timer = loop.schedule(tick, PROBE_NANOS);
        DialAttempt attempt = probe.apply(new Probe(probes.size()));
        probes.add(attempt);
        attempt.start();
    }

    private void answered(int lost) {
        boolean isWaiting = progressAt == 0;
        int answered = answers + 1;
        reset();
        if (lost >= LOST_LIMIT) {
            giveUp.accept("the network has failed and is back; a new connection resumes sooner");
        } else if (isWaiting && answered == ANSWER_LIMIT) {
            giveUp.accept("the peer's machine answers, but the peer has received nothing for about "
                    + TimeUnit.NANOSECONDS.toSeconds(ANSWER_LIMIT * PAUSED_NANOS) + " s");
        } else if (isWaiting) {
            answers = answered;
            timer = loop.schedule(tick, PAUSED_NANOS);
        }
    }

    private final class Probe implements DialAttempt.Outcome {
        private final int earlier;

        Probe(int earlier) {
            this.earlier = earlier;
        }

        @Override
        public void connected() {
            answered(earlier);
        }

        @Override
        public void onAccepted(DialAttempt.DialedConnection connection, MemberId who) {
            throw new IllegalStateException("a probe is cancelled before its handshake");
        }

        /**
         * Treats a refused connection as an answered probe, because it shows that the network works. Whether the member
         * is alive is determined by a regular connection attempt.
         */
        @Override
        public void failed(ConnectFailure refusal, Optional<MemberId> who, String why) {
            if (refusal == ConnectFailure.NOBODY) {
                answered(earlier);
            }
        }
    }
}
