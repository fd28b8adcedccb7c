package org.consort.host.base.network;

import java.util.Optional;
import org.consort.host.base.security.GroupSecurity;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.jspecify.annotations.Nullable;

/**
 * A stable proxy for a transport that one group uses. It stays the same object while the bundle that implements the
 * transport is updated, so that the group can keep running. May be called from any thread.
 */
public final class UpdatableTransport implements Transport {

    private final String name;
    private volatile boolean isExposed;
    private volatile boolean verifiesNames;
    private volatile boolean givesCrashEvidence;
    private volatile String type;
    private volatile String address;
    private final GroupSecurity security;
    private Optional<Transport> present;
    private Optional<UpdatableChannel> open = Optional.empty();

    public UpdatableTransport(String name, Transport transport, GroupSecurity security) {
        this.name = name;
        this.isExposed = transport.isExposed();
        this.verifiesNames = transport.verifiesNames();
        this.givesCrashEvidence = transport.givesCrashEvidence();
        this.security = security;
        this.type = transport.type();
        this.address = transport.address();
        this.present = Optional.of(transport);
    }

    /** Returns the name by which groups refer to this transport. */
    public String name() {
        return name;
    }

    @Override
    public String type() {
        return type;
    }

    /**
     * Returns the address at which other nodes dial this node. While the transport is being replaced, returns the last
     * address, which will be valid again when the next version is installed.
     */
    @Override
    public String address() {
        return address;
    }

    @Override
    public boolean isExposed() {
        return isExposed;
    }

    @Override
    public boolean givesCrashEvidence() {
        return givesCrashEvidence;
    }

    @Override
    public boolean verifiesNames() {
        return verifiesNames;
    }

    public synchronized boolean isOf(@Nullable Transport module) {
        return present.isPresent() && present.get() == module;
    }

    public synchronized boolean isAway() {
        return present.isEmpty();
    }

    /**
     * Returns true if a group can continue over the given version of the transport. The type and the address must be
     * the same, because the other members dial this node at that address.
     */
    public boolean isCompatibleWith(Transport next) {
        return next.type().equals(type) && next.address().equals(address);
    }

    @Override
    public synchronized Channel open(ChannelRequest request, ChannelHandler handler) {
        if (present.isEmpty()) {
            throw new IllegalStateException("transport '" + type + "' is being replaced");
        }
        UpdatableChannel channel = new UpdatableChannel(request, handler, this::closed);
        security.over(name, present.get()).open(request, channel);
        open = Optional.of(channel);
        return channel;
    }

    private synchronized void closed(UpdatableChannel channel) {
        open = open.filter(one -> one != channel);
    }

    /** Detaches the installed version of the transport, so that no new channel is opened with it. */
    public synchronized void leave() {
        present = Optional.empty();
    }

    /**
     * Attaches another version of the transport, and reopens the waiting channel with it. If that version is not
     * compatible, the channel's member must already have ended.
     */
    public synchronized void enter(Transport next) {
        isExposed = next.isExposed();
        verifiesNames = next.verifiesNames();
        givesCrashEvidence = next.givesCrashEvidence();
        type = next.type();
        address = next.address();
        present = Optional.of(next);
        if (open.isPresent() && open.get().isAway()) {
            security.over(name, next).open(open.get().request(), open.get());
        }
    }

    /** Returns the channel that is currently open, if any. */
    public synchronized Optional<UpdatableChannel> channel() {
        return open;
    }

    @Override
    public void close() {
        // Does nothing, because the underlying transport belongs to the node, which closes it.
    }
}
