package org.consort.aeron;

import io.aeron.ExclusivePublication;
import io.aeron.Publication;
import io.aeron.exceptions.AeronException;
import io.aeron.logbuffer.BufferClaim;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.links.Endpoint;
import org.consort.links.NetworkErrors;
import org.consort.links.nio.DialledSocket;
import org.consort.links.nio.SocketOutboundLink;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel.Offer;
import org.jspecify.annotations.Nullable;

/**
 * The sending end of an Aeron link to another member. Frames are sent as one byte stream, which is split into messages
 * of the size of a datagram. Large frames are copied only once, from their slabs into Aeron's log. Small frames are
 * batched until the burst ends.
 */
final class AeronOutboundLink extends SocketOutboundLink {

    private static final int ADMIN_TRIES = 3;
    /**
     * A wake-up byte is sent if the link has been idle for the event loop's awake time divided by this number, because
     * the other end may then be asleep.
     */
    private static final int BELL_DIVISOR = 2;

    private enum State {
        OPENING,
        CONNECTING,
        UP,
        LEAVING,
        GONE
    }

    /** The link's context: its event loop and its data stream. */
    record LinkContext(TransportContext context, AeronLinkEventLoop loop, DataStream stream) {}

    private final LinkContext linkContext;
    private final AeronCounters counters;
    private final FrameGatherer gatherer = new FrameGatherer();
    private final SendQueue queue = new SendQueue();
    private final BufferClaim claim = new BufferClaim();
    private final int limitBytes;
    private State state = State.OPENING;
    private long registration;
    private @Nullable ExclusivePublication publication;
    private int payloadBytes;
    private int sentCounter = -1;
    private long deadlineNanos;
    private long sentAtNanos;
    private boolean stalled;
    private boolean busy;
    private int frames;
    private long bytes;
    private Runnable whenClosed = () -> {};

    AeronOutboundLink(DialledSocket dialled, LinkContext linkContext, Owner owner) {
        super(dialled, owner);
        this.linkContext = linkContext;
        this.counters = linkContext.context().counters();
        this.limitBytes = linkContext.context().settings().limits().queueBytes();
    }

    @Override
    public void begin() {
        AeronSettings settings = linkContext.context().settings();
        deadlineNanos = System.nanoTime() + linkContext.context().handshakeNanos();
        try {
            Optional<String> lacking = linkContext
                    .context()
                    .driver()
                    .spaceShortage(1, settings.media().termBytes());
            if (lacking.isPresent()) {
                throw new AeronException(lacking.get());
            }
            InetSocketAddress to = (InetSocketAddress) connection.socket().getRemoteAddress();
            Endpoint endpoint = new Endpoint(
                    to.getAddress().getHostAddress(), linkContext.stream().port());
            int mtu = DatagramSize.bytesTo(to.getAddress(), settings.media());
            registration = linkContext
                    .loop()
                    .client()
                    .send(linkContext.stream(), endpoint, settings.media().termBytes(), mtu);
        } catch (AeronException | IOException e) {
            String why = NetworkErrors.describe(e);
            linkContext.loop().execute(() -> fail(why));
        }
    }

    /** Advances the opening of the link, or sends queued data. Returns the amount of work done. */
    int doWork(long nowNanos) {
        return switch (state) {
            case OPENING, CONNECTING -> open(nowNanos);
            case UP, LEAVING -> continueSending();
            case GONE -> 0;
        };
    }

    private int open(long nowNanos) {
        try {
            if (state == State.OPENING) {
                linkContext.loop().client().sending(registration).ifPresent(this::opened);
            }
        } catch (AeronException e) {
            fail("the media driver refused: " + NetworkErrors.describe(e));
            return 1;
        }
        if (publication != null && publication.isConnected()) {
            state = State.UP;
            counters.linksOut.increment();
            owner.established(this);
            return 1;
        }
        if (nowNanos - deadlineNanos > 0) {
            fail("it answers over TCP, but no UDP reaches " + (publication == null ? "it" : publication.channel())
                    + ": check for a firewall");
        }
        return 0;
    }

    private void opened(ExclusivePublication made) {
        publication = made;
        payloadBytes = made.maxPayloadLength();
        state = State.CONNECTING;
        sentCounter = linkContext.loop().client().sentCounter(made);
        deadlineNanos = System.nanoTime() + linkContext.context().handshakeNanos();
    }

    private int continueSending() {
        ExclusivePublication open = publication;
        if (open == null || !open.isConnected()) {
            breakLink("the peer no longer accepts data");
            return 1;
        }
        int before = queue.size();
        if (stalled) {
            flush();
            if (busy && queue.size() <= limitBytes / 2) {
                busy = false;
                owner.writable();
            }
        }
        return before - queue.size();
    }

    /**
     * Returns true while the link needs polling, because it is opening or closing, data is waiting for room in the log,
     * or the driver has not sent all data yet.
     */
    boolean isBusy() {
        if (state == State.GONE) {
            return false;
        }
        return stalled || state != State.UP || !isFullySent();
    }

    private boolean isFullySent() {
        ExclusivePublication open = publication;
        return open == null || open.isClosed() || linkContext.loop().client().sent(sentCounter) >= open.position();
    }

    @Override
    public Offer offer(Frame frame) {
        if (state != State.UP) {
            return Offer.UNREACHABLE;
        }
        if (queue.size() >= limitBytes) {
            busy = true;
            counters.busyOffers.increment();
            return Offer.BUSY;
        }
        gatherer.begin(frame);
        frames++;
        bytes += gatherer.left();
        while (!stalled && queue.size() + gatherer.left() >= payloadBytes) {
            if (claim(payloadBytes)) {
                int first = queue.size();
                queue.append(claim.buffer(), claim.offset(), first);
                gatherer.copy(claim.buffer(), claim.offset() + first, payloadBytes - first);
                claim.commit();
            }
        }
        try {
            queue.put(gatherer, gatherer.left());
        } catch (OutOfMemoryError e) {
            // A part of the frame may already be in the stream, so no further frame can be sent on this link.
            breakLink("no memory for outgoing data");
            return Offer.UNREACHABLE;
        } finally {
            gatherer.end();
        }
        return Offer.ACCEPTED;
    }

    /**
     * Claims space in Aeron's log, and returns true if that succeeded. If there is no space at the moment, offered data
     * waits in the send queue.
     */
    private boolean claim(int count) {
        ExclusivePublication open = publication;
        long position = Publication.CLOSED;
        for (int i = 0; i < ADMIN_TRIES && open != null; i++) {
            position = open.tryClaim(count, claim);
            if (position != Publication.ADMIN_ACTION) {
                break;
            }
        }
        stalled = position < 0;
        if (position == Publication.MAX_POSITION_EXCEEDED) {
            linkContext.loop().execute(() -> breakLink("its log has reached the maximum position"));
        }
        return !stalled;
    }

    @Override
    public boolean isWritable() {
        return state == State.UP && queue.size() < limitBytes;
    }

    /** Writes as many queued bytes to the link's Aeron log buffer as fit. */
    @Override
    public void flush() {
        stalled = false;
        while (queue.size() > 0 && !stalled) {
            int count = Math.min(payloadBytes, queue.size());
            if (claim(count)) {
                queue.append(claim.buffer(), claim.offset(), count);
                claim.commit();
            }
        }
        counters.framesOut.add(frames);
        counters.bytesOut.add(bytes);
        frames = 0;
        bytes = 0;
        long now = linkContext.loop().nowNanos();
        if (now - sentAtNanos > AeronLinkEventLoop.AWAKE_NANOS / BELL_DIVISOR) {
            linkContext.loop().scheduleBell(this);
        }
        sentAtNanos = now;
    }

    /** Sends a wake-up byte on the control connection, because the receiver's event loop may be asleep. */
    void sendBell() {
        if (state == State.UP || state == State.LEAVING) {
            counters.bells.increment();
            connection.send(WireFormat.BELL);
        }
    }

    /** Runs the task immediately. Offered frames are copied, so this link never holds a slab. */
    @Override
    public void whenDrained(Runnable done) {
        done.run();
    }

    @Override
    public void drop() {
        end();
    }

    @Override
    public void breakLink(String why) {
        breakLink(why, false);
    }

    @Override
    public void abort(String why) {
        connection.reset();
        breakLink(why);
    }

    private void breakLink(String why, boolean goodbye) {
        if (state == State.GONE) {
            return;
        }
        State was = state;
        end();
        if (was == State.UP) {
            owner.onBroken(this, why, goodbye);
        } else if (was != State.LEAVING) {
            owner.failed(this, why);
        }
    }

    private void fail(String why) {
        breakLink(why, false);
    }

    @Override
    public void sendGoodbye(Runnable gone) {
        if (state != State.UP) {
            end();
            gone.run();
            return;
        }
        whenClosed = gone;
        state = State.LEAVING;
        queue.put(WireFormat.GOODBYE);
        flush();
    }

    private void end() {
        if (state == State.GONE) {
            return;
        }
        if (state == State.UP || state == State.LEAVING) {
            counters.linksOut.decrement();
        }
        state = State.GONE;
        stalled = false;
        queue.clear();
        connection.close();
        ExclusivePublication open = publication;
        if (open != null) {
            open.revoke();
        } else if (registration != 0) {
            linkContext.loop().client().cancelSending(registration);
        }
        whenClosed.run();
    }

    boolean isGone() {
        return state == State.GONE;
    }

    @Override
    public void onData(ByteBuffer in) {
        while (in.hasRemaining() && state != State.GONE) {
            byte word = in.get();
            if (word == WireFormat.PROGRESS) {
                owner.progressed(this);
            } else if (word == WireFormat.CONTROL_GOODBYE) {
                connection.send(WireFormat.GOODBYE_ACK);
                breakLink("the peer closed the link", true);
            } else if (word == WireFormat.GOODBYE_ACK && state == State.LEAVING) {
                end();
            } else if (word != WireFormat.BELL) {
                breakLink("the peer sent an unknown control word " + word);
            }
        }
    }

    @Override
    public void disconnected(String why, boolean refused) {
        breakLink(why);
    }
}
