package org.consort.links;

import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.jspecify.annotations.Nullable;

/**
 * A connection attempt that does not wait for the kernel to retransmit a lost SYN, which takes a second. As long as no
 * connection is established, it starts further attempts in parallel with the first. The first attempt that connects
 * continues alone, so the peer receives only one handshake. Earlier attempts are not cancelled until then, because the
 * network may merely be slow.
 */
final class StaggeredDial implements DialAttempt {

    /**
     * The interval of the timer. A new attempt starts only at every second tick, so that the loop has polled its
     * sockets in between, even after a long pause.
     */
    static final long TICK_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    static final int ATTEMPT_LIMIT = 5;

    private final LinkEventLoop loop;
    private final Function<Outcome, DialAttempt> dial;
    private final Outcome outcome;
    private final Runnable tick = this::tick;
    private final List<Branch> branches = new ArrayList<>();

    private LinkEventLoop.@Nullable ScheduledTask timer;
    private @Nullable InetSocketAddress address;
    private int ticks;

    /**
     * Creates a connection attempt, without starting it.
     *
     * @param dial creates a single attempt, which is not started yet
     */
    StaggeredDial(LinkEventLoop loop, Function<Outcome, DialAttempt> dial, Outcome outcome) {
        this.loop = loop;
        this.dial = dial;
        this.outcome = outcome;
    }

    @Override
    public void start() {
        branch().start();
    }

    @Override
    public void cancel() {
        cancelAllBut(null);
    }

    private DialAttempt branch() {
        Branch branch = new Branch();
        branches.add(branch);
        return branch.attempt;
    }

    private void tick() {
        if (address != null && branches.size() < ATTEMPT_LIMIT) {
            timer = loop.schedule(tick, TICK_NANOS);
            if (++ticks % 2 == 0) {
                branch().at(address).start();
            }
        }
    }

    private void cancelAllBut(@Nullable Branch kept) {
        if (timer != null) {
            timer.cancel();
        }
        for (int i = branches.size() - 1; i >= 0; i--) {
            if (branches.get(i) != kept) {
                branches.remove(i).attempt.cancel();
            }
        }
    }

    private final class Branch implements Outcome {
        private final DialAttempt attempt = dial.apply(this);

        @Override
        public void connecting(InetSocketAddress to) {
            if (address == null) {
                address = to;
                timer = loop.schedule(tick, TICK_NANOS);
                outcome.connecting(to);
            }
        }

        @Override
        public void connected() {
            cancelAllBut(this);
            outcome.connected();
        }

        @Override
        public void onAccepted(DialedConnection connection, MemberId who) {
            branches.clear();
            outcome.onAccepted(connection, who);
        }

        @Override
        public void failed(ConnectFailure refusal, Optional<MemberId> who, String why) {
            branches.remove(this);
            cancel();
            outcome.failed(refusal, who, why);
        }
    }
}
