package org.consort.links;

import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.jspecify.annotations.Nullable;

/**
 * Maintains a link to one member at one address. Dials at once, and again after each probe interval, until it is
 * stopped. After a link broke it dials at once and then a few times quickly: the kernel of a peer that died may close
 * its port a moment after its links.
 */
final class Reconnector implements DialAttempt.Outcome, OutboundLink.Owner {

    private static final long[] QUICK_MILLIS = {1, 2, 4, 8, 16};
    /**
     * If more links than this in a row break soon after they came up, quick dialling stops: the cause may be permanent.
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
    /** Created in advance: linking the method reference when a link breaks would delay those that wait for evidence. */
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

    /** Frames were offered to the link. */
    void sent() {
        stalls.sent();
    }

    /** A probe does not look the name up again: the name server may be slow, or name another machine by now. */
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

    /** Dials soon, and a few more times quickly if that fails: something happened to the peer. */
    void dialEagerly() {
        quickTries = 0;
        dialSoon();
    }

    /** Continues to dial, but not quickly: it is known what happened to the peer. */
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
            // The attempt itself took the interval. The network may come back during a further pause.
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
