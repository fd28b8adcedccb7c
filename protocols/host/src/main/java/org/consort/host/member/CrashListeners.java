package org.consort.host.member;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.Registration;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.peers.Peer;

/**
 * Tells listeners that the process of a member has ended; see {@link org.consort.GroupSpi#onCrash}. The evidence always
 * includes a closed port. A crash report or a later incarnation alone shows that a member has ended, but not its
 * process, because a node that rejoins causes both. Runs on the group's thread, except for {@link #add}.
 */
final class CrashListeners {

    private static final int REMEMBERED = 64;

    private final MemberContext context;
    /** The peers whose port refuses connections, each with the test of whether that shows a crash. */
    private final Map<MemberId, BooleanSupplier> closedPorts = new LinkedHashMap<>();

    private final List<Consumer<MemberId>> listeners = new CopyOnWriteArrayList<>();

    CrashListeners(MemberContext context) {
        this.context = context;
    }

    Registration add(Consumer<MemberId> listener) {
        listeners.add(listener);
        context.execute(this::callListeners);
        return () -> listeners.remove(listener);
    }

    /** Records the transport's evidence {@link org.consort.spi.transport.CrashEvidence#PORT_CLOSED}. */
    void portClosed(MemberId peer) {
        closedPorts.put(peer, () -> true);
        changed();
    }

    /** Records a refused connection, which the transport may not regard as evidence. It counts with a crash report. */
    void connectionRefused(Peer peer) {
        if (closedPorts.putIfAbsent(peer.id, () -> peer.crashReport() != null) == null) {
            changed();
        }
    }

    private void changed() {
        if (closedPorts.size() > REMEMBERED) {
            closedPorts.remove(closedPorts.keySet().iterator().next());
        }
        callListeners();
    }

    /** Withdraws the evidence against a peer that is alive after all. */
    void linked(MemberId peer) {
        closedPorts.remove(peer);
    }

    private void callListeners() {
        closedPorts.forEach((peer, isCrash) -> {
            if (isCrash.getAsBoolean()) {
                listeners.forEach(listener -> listener.accept(peer));
            }
        });
    }
}
