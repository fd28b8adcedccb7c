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
    private final ArrayDeque<FrameInFlight> flying = new ArrayDeque<>();
    private boolean up;
    private boolean wanted = true;
    private boolean lossy;
    private boolean choked;
    private long attempts;
    private long accepted = NONE;
    private long lastArrival;
    private Optional<SimHandshake> shaken = Optional.empty();
    private int room;

    SimLink(SimNetwork network, SimEndpoint from, SimEndpoint to, SeededRandom random) {
        this.network = network;
        this.from = from;
        this.to = to;
        this.random = random;
        this.room = network.conditions().room();
    }

    /** Dials until the link is up. */
    void dial() {
        long attempt = ++attempts;
        network.clock().after(delay(), () -> knock(attempt));
    }

    boolean isUp() {
        return up;
    }

    boolean isWritable() {
        return up && flying.size() < room;
    }

    /** A link has room for this many frames from now on. */
    void room(int frames) {
        room = frames;
        relieve();
    }

    Offer offer(Frame frame) {
        if (!up) {
            return Offer.UNREACHABLE;
        }
        if (flying.size() >= room) {
            choked = true;
            return Offer.BUSY;
        }
        if (network.isCut(from.id(), to.id())) {
            lossy = true;
            return Offer.ACCEPTED;
        }
        flying.add(wrap(frame));
        lastArrival = Math.max(lastArrival, network.clock().nowNanos() + delay())
                + network.transmissionNanos(to.id().name(), frame.length());
        long attempt = attempts;
        network.clock().at(lastArrival, () -> arrive(attempt));
        return Offer.ACCEPTED;
    }

    /** Breaks the link now: what has not arrived is lost. */
    void snap(String why) {
        flying.forEach(network::done);
        flying.clear();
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

    /** The receiver learns that a link broke, unless another has replaced it by then. */
    private void drop(long attempt, String why) {
        if (attempt != NONE && accepted == attempt) {
            accepted = NONE;
            to.inboundDown(from.id(), why);
        }
    }

    /** The path was cut: both ends notice it after a while. */
    void cut() {
        long attempt = attempts;
        network.clock().after(random.between(5, 300) * VirtualClock.MILLI, () -> {
            if (attempt == attempts && network.isCut(from.id(), to.id())) {
                snap("no answer");
            }
        });
    }

    /** The path is whole again: what was lost on it breaks the link. */
    void healed() {
        if (lossy) {
            snap("lost frames");
        }
    }

    /** One end is gone permanently; what the sender had sent may still arrive. */
    void end() {
        wanted = false;
        if (!up) {
            from.simThread().post(() -> from.gone(to.id()));
        }
        boolean fromDead = !from.simThread().isAlive();
        if (fromDead && to.simThread().isAlive() && random.chance(0.5)) {
            long attempt = attempts;
            network.clock().at(lastArrival, () -> {
                if (attempt == attempts) {
                    snap("process gone");
                }
            });
        } else {
            snap("process gone");
        }
    }

    private void redial(long attempt) {
        if (wanted) {
            network.clock().after(network.probeNanos() + delay(), () -> knock(attempt));
        }
    }

    private void knock(long attempt) {
        if (attempt != attempts || !wanted) {
            return;
        }
        if (network.isCut(from.id(), to.id()) || network.isCut(to.id(), from.id())) {
            redial(attempt);
            return;
        }
        to.simThread().post(() -> accept(attempt));
    }

    private void accept(long attempt) {
        if (attempt == attempts && wanted) {
            try {
                shaken = SimHandshake.of(from, to);
            } catch (LinkAuthenticator.Denied e) {
                redial(attempt);
                return;
            }
            network.incoming(this, from, to.id()).ifPresent(SimLink::giveWay);
            accepted = attempt;
            shaken.ifPresent(handshake -> handshake.accepted().established(from.id()));
            to.inboundUp(from.id());
            from.simThread().postAfter(delay(), () -> stand(attempt));
        }
    }

    private void giveWay() {
        drop(accepted, "replaced by a new link");
    }

    private void stand(long attempt) {
        if (attempt == attempts && wanted) {
            up = true;
            choked = false;
            shaken.ifPresent(handshake -> handshake.dialled().established(to.id()));
            from.linkUp(to.id());
        }
    }

    private void arrive(long attempt) {
        if (attempt != attempts) {
            return;
        }
        FrameInFlight frame = flying.remove();
        if (to.simThread().isAlive()) {
            to.simThread().post(() -> to.arrived(from.id(), frame));
        }
        relieve();
    }

    private void relieve() {
        if (choked && isWritable()) {
            choked = false;
            from.simThread().post(() -> from.writable(to.id()));
        }
    }

    /** Copies into a separate slab, not at its beginning, as frames come in a transport's read buffer. */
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
