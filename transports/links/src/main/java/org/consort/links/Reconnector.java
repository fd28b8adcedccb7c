package org.consort.links;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.jspecify.annotations.Nullable;

/**
 * Maintains the outgoing link to one member at one address. It dials immediately, and again after each probe interval,
 * until it is stopped. After a link has broken, it dials immediately and then a few more times in quick succession,
 * because the kernel of a dead peer may close the listening port a moment after the links.
 */
final class Reconnector implements DialAttempt.Outcome, OutboundLink.Owner {

    private static final long[] QUICK_MILLIS = {1, 2, 4, 8, 16};
    /**
     * If more than this many consecutive links break soon after they came up, the quick retries stop, because the cause
     * may be permanent.
     */
    private static final int SHORT_LIVED_LINKS_LIMIT = 3;

    /** Receives the link's events. Called on the loop, never from within a method of the reconnector. */
    interface Owner {
        void up(OutboundLink link);

        void down(String why, boolean goodbye);

        void writable();

        void refused(ConnectFailure refusal, Optional<MemberId> who, String why);
    }

    private final EventLoopThread thread;
    private final TransportCounters counters;
    private final Target target;
    private final Owner owner;
    /**
     * The task that dials. It is created in advance, because linking the method reference when a link breaks would
     * delay the detection of a crash.
     */
    private final Runnable dial = this::dialNow;

    private final StallDetector stalls;

    private @Nullable InetSocketAddress resolved;
    private @Nullable DialAttempt attempt;
    private @Nullable OutboundLink link;
    private LinkEventLoop.@Nullable ScheduledTask next;
    private int quickTries = QUICK_MILLIS.length;
    private int shortLivedLinks;
    private long upSinceNanos;
    private long dialledNanos;
    private boolean stopped;

    /**
     * How to reach a member.
     *
     * @param dial creates an attempt, which is not started yet
     */
    record Target(String address, long probeNanos, Function<DialAttempt.Outcome, DialAttempt> dial) {}

    Reconnector(EventLoopThread thread, TransportCounters counters, Target target, Owner owner) {
        this.thread = thread;
        this.counters = counters;
        this.target = target;
        this.owner = owner;
        this.stalls = new StallDetector(thread.loop(), this::probe, this::abort);
    }

    /** Notifies the stall detector that frames were offered to the link. */
    void sent() {
        stalls.sent();
    }

    /**
     * Creates a probe connection to the address that was resolved earlier. The host name is not looked up again,
     * because the name server may be slow, or may now return another machine's address.
     */
    private DialAttempt probe(DialAttempt.Outcome outcome) {
        DialAttempt probe = target.dial().apply(outcome);
        return resolved == null ? probe : probe.at(resolved);
    }

    private void abort(String why) {
        if (link != null) {
            link.abort(why);
        }
    }

    String address() {
        return target.address();
    }

    /** Dials soon, unless an attempt is running or there is a link. */
    void dialSoon() {
        if (next != null) {
            next.cancel();
        }
        next = thread.loop().schedule(dial, 0);
    }

    /**
     * Dials soon, and retries a few times in quick succession if that fails. Used when there is a sign that the peer
     * may have crashed or restarted.
     */
    void dialEagerly() {
        quickTries = 0;
        dialSoon();
    }

    /**
     * Continues to dial at the normal interval, without quick retries. Used once the peer's crash has been detected.
     */
    void reconnectSlowly() {
        if (next != null) {
            next.cancel();
        }
        quickTries = QUICK_MILLIS.length;
        dialLater();
    }

    /** Stops dialling. Returns the link, if there is one, which belongs to the caller from now on. */
    @Nullable
    OutboundLink stop() {
        stopped = true;
        stalls.reset();
        if (next != null) {
            next.cancel();
        }
        if (attempt != null) {
            attempt.cancel();
        }
        OutboundLink last = link;
        link = null;
        return last;
    }

    private void dialNow() {
        if (!stopped && attempt == null && link == null) {
            DialAttempt made = new StaggeredDial(thread.loop(), target.dial(), this);
            dialledNanos = thread.nowNanos();
            attempt = made;
            made.start();
        }
    }

    private void dialLater() {
        if (stopped) {
            return;
        }
        boolean quick = quickTries < QUICK_MILLIS.length;
        long nanos = quick ? TimeUnit.MILLISECONDS.toNanos(QUICK_MILLIS[quickTries++]) : target.probeNanos();
        next = thread.loop().schedule(dial, nanos);
    }

    @Override
    public void connecting(InetSocketAddress to) {
        resolved = to;
    }

    @Override
    public void onAccepted(DialAttempt.DialedConnection connection, MemberId who) {
        OutboundLink made;
        try {
            made = connection.link(this);
        } catch (OutOfMemoryError e) {
            connection.part();
            failed(ConnectFailure.SILENT, Optional.of(who), "no memory for a link: " + e.getMessage());
            return;
        }
        attempt = null;
        link = made;
        made.begin();
    }

    @Override
    public void established(OutboundLink made) {
        if (!stopped && link == made) {
            upSinceNanos = thread.nowNanos();
            owner.up(made);
        }
    }

    @Override
    public void failed(OutboundLink made, String why) {
        if (!stopped && link == made) {
            link = null;
            failed(ConnectFailure.SILENT, Optional.empty(), why);
        }
    }

    @Override
    public void failed(ConnectFailure refusal, Optional<MemberId> who, String why) {
        attempt = null;
        if (!stopped && refusal == ConnectFailure.SILENT && thread.nowNanos() - dialledNanos >= target.probeNanos()) {
            // The attempt itself has already taken a whole probe interval, so retry immediately. A further pause would
            // only delay the reconnection when the network recovers.
            dialSoon();
        } else {
            dialLater();
        }
        owner.refused(refusal, who, why);
    }

    @Override
    public void onBroken(OutboundLink broken, String why, boolean goodbye) {
        if (stopped || link != broken) {
            return;
        }
        link = null;
        stalls.reset();
        counters.linksBroken.increment();
        shortLivedLinks = thread.nowNanos() - upSinceNanos < target.probeNanos() ? shortLivedLinks + 1 : 0;
        if (goodbye || shortLivedLinks > SHORT_LIVED_LINKS_LIMIT) {
            quickTries = QUICK_MILLIS.length;
            dialLater();
        } else {
            dialEagerly();
        }
        owner.down(why, goodbye);
    }

    @Override
    public void progressed(OutboundLink reporting) {
        if (link == reporting) {
            stalls.progressed();
        }
    }

    @Override
    public void writable() {
        owner.writable();
    }
}
