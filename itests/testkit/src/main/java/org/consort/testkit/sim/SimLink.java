package org.consort.testkit.sim;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Optional;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel.Offer;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * A one-way link between two processes: frames arrive whole and in order, or the link breaks and loses those that have
 * not arrived.
 */
final class SimLink {

    private static final long NONE = 0;

    private final SimNetwork network;
    private final SimEndpoint from;
    private final SimEndpoint to;
    private final SeededRandom random;
    private final ArrayDeque<FrameInFlight> inFlight = new ArrayDeque<>();
    private boolean up;
    private boolean wanted = true;
    private boolean lossy;
    private boolean wasFull;
    private long attempts;
    private long accepted = NONE;
    private long lastArrival;
    private Optional<SimHandshake> completedHandshake = Optional.empty();
    private int capacity;

    SimLink(SimNetwork network, SimEndpoint from, SimEndpoint to, SeededRandom random) {
        this.network = network;
        this.from = from;
        this.to = to;
        this.random = random;
        this.capacity = network.conditions().room();
    }

    /** Keeps trying to connect until the link is up. */
    void dial() {
        long attempt = ++attempts;
        network.clock().after(delay(), () -> connect(attempt));
    }

    boolean isUp() {
        return up;
    }

    boolean isWritable() {
        return up && inFlight.size() < capacity;
    }

    /** Sets the number of frames that can be in flight on this link. */
    void capacity(int frames) {
        capacity = frames;
        signalWritable();
    }

    Offer offer(Frame frame) {
        if (!up) {
            return Offer.UNREACHABLE;
        }
        if (inFlight.size() >= capacity) {
            wasFull = true;
            return Offer.BUSY;
        }
        if (network.isCut(from.id(), to.id())) {
            lossy = true;
            return Offer.ACCEPTED;
        }
        inFlight.add(wrap(frame));
        long attempt = attempts;
        int bytes = frame.length();
        network.uplink(from.id().name())
                .ifPresentOrElse(
                        uplink -> uplink.send(this, bytes, () -> travel(bytes, attempt)), () -> travel(bytes, attempt));
        return Offer.ACCEPTED;
    }

    private void travel(int bytes, long attempt) {
        lastArrival = Math.max(lastArrival, network.clock().nowNanos() + delay())
                + network.transmissionNanos(to.id().name(), bytes);
        network.clock().at(lastArrival, () -> arrive(attempt));
    }

    /** Breaks the link immediately. Frames that have not arrived yet are lost. */
    void breakLink(String why) {
        inFlight.forEach(network::done);
        inFlight.clear();
        lossy = false;
        long broken = attempts++;
        if (up) {
            up = false;
            from.simThread().post(() -> from.linkDown(to.id(), why));
        }
        if (accepted == broken) {
            to.simThread().postAfter(delay(), () -> drop(broken, why));
        }
        redial(attempts);
    }

    /** Notifies the receiver that a connection broke, unless a newer connection has replaced it. */
    private void drop(long attempt, String why) {
        if (attempt != NONE && accepted == attempt) {
            accepted = NONE;
            to.inboundDown(from.id(), why);
        }
    }

    /**
     * Called when the network path is cut. The link breaks after a random delay, unless the path has healed by then.
     */
    void cut() {
        long attempt = attempts;
        network.clock().after(random.between(5, 300) * VirtualClock.MILLI, () -> {
            if (attempt == attempts && network.isCut(from.id(), to.id())) {
                breakLink("no answer");
            }
        });
    }

    /** Called when the network path has healed. The link breaks if it lost frames during the cut. */
    void healed() {
        if (lossy) {
            breakLink("lost frames");
        }
    }

    /** Closes the link permanently, because one end is gone. Frames that were already sent may still arrive. */
    void end() {
        wanted = false;
        if (!up) {
            from.simThread().post(() -> from.gone(to.id()));
        }
        boolean fromDead = !from.simThread().isAlive();
        if (to.simThread().isAlive() && (fromDead ? random.chance(0.5) : network.drainsClosedLinks())) {
            long attempt = attempts;
            network.clock().at(lastArrival, () -> {
                if (attempt == attempts) {
                    breakLink("process gone");
                }
            });
        } else {
            breakLink("process gone");
        }
    }

    private void redial(long attempt) {
        if (wanted) {
            network.clock().after(network.probeNanos() + delay(), () -> connect(attempt));
        }
    }

    private void connect(long attempt) {
        if (attempt != attempts || !wanted) {
            return;
        }
        if (network.isCut(from.id(), to.id())
                || network.isCut(to.id(), from.id())
                || network.filtered().contains(to.id().name())) {
            redial(attempt);
            return;
        }
        to.simThread().post(() -> accept(attempt));
    }

    private void accept(long attempt) {
        if (attempt == attempts && wanted) {
            try {
                completedHandshake = SimHandshake.of(from, to);
            } catch (LinkAuthenticator.Denied e) {
                redial(attempt);
                return;
            }
            network.incoming(this, from, to.id()).ifPresent(SimLink::dropAsReplaced);
            accepted = attempt;
            completedHandshake.ifPresent(handshake -> handshake.accepted().established(from.id()));
            to.inboundUp(from.id());
            from.simThread().postAfter(delay(), () -> establish(attempt));
        }
    }

    private void dropAsReplaced() {
        drop(accepted, "replaced by a new link");
    }

    private void establish(long attempt) {
        if (attempt == attempts && wanted) {
            up = true;
            wasFull = false;
            completedHandshake.ifPresent(handshake -> handshake.dialled().established(to.id()));
            from.linkUp(to.id());
        }
    }

    private void arrive(long attempt) {
        if (attempt != attempts) {
            return;
        }
        FrameInFlight frame = inFlight.remove();
        if (to.simThread().isAlive()) {
            to.simThread().post(() -> to.arrived(from.id(), frame));
        }
        signalWritable();
    }

    private void signalWritable() {
        if (wasFull && isWritable()) {
            wasFull = false;
            from.simThread().post(() -> from.writable(to.id()));
        }
    }

    /**
     * Copies a frame into its own slab at a random offset, because frames in a real transport's read buffer begin at
     * arbitrary offsets too.
     */
    private FrameInFlight wrap(Frame frame) {
        int offset = random.below(5);
        FrameInFlight frameInFlight = network.wrap(offset, frame.length());
        ByteBuffer target = frameInFlight.slab().bytes().duplicate();
        target.position(offset);
        frame.writeTo(target);
        return frameInFlight;
    }

    private long delay() {
        return network.conditions().delay(random);
    }
}
