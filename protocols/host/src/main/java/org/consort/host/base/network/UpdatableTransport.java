package org.consort.host.base.network;

import java.util.Optional;
import org.consort.host.base.security.GroupSecurity;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.jspecify.annotations.Nullable;

/** The transport of one group: stays the same while the bundle behind it is updated. Any thread. */
public final class UpdatableTransport implements Transport {

    private final String name;
    private volatile boolean isExposed;
    private volatile boolean verifiesNames;
    private volatile String type;
    private volatile String address;
    private final GroupSecurity security;
    private Optional<Transport> present;
    private Optional<UpdatableChannel> open = Optional.empty();

    public UpdatableTransport(String name, Transport transport, GroupSecurity security) {
        this.name = name;
        this.isExposed = transport.isExposed();
        this.verifiesNames = transport.verifiesNames();
        this.security = security;
        this.type = transport.type();
        this.address = transport.address();
        this.present = Optional.of(transport);
    }

    /** The name by which groups refer to it. */
    public String name() {
        return name;
    }

    @Override
    public String type() {
        return type;
    }

    /** The address at which others dial this node, or will again when the next version is installed. */
    @Override
    public String address() {
        return address;
    }

    @Override
    public boolean isExposed() {
        return isExposed;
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

    /** Whether a group can continue over another version: the other members know this node by its address. */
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

    /** Removes the installed version: nothing new uses it. */
    public synchronized void leave() {
        present = Optional.empty();
    }

    /**
     * Adds another version: the open channel continues over it. If it is not compatible, that channel's member must
     * have ended.
     */
    public synchronized void enter(Transport next) {
        isExposed = next.isExposed();
        verifiesNames = next.verifiesNames();
        type = next.type();
        address = next.address();
        present = Optional.of(next);
        if (open.isPresent() && open.get().isAway()) {
            security.over(name, next).open(open.get().request(), open.get());
        }
    }

    /** The channel that is open now. */
    public synchronized Optional<UpdatableChannel> channel() {
        return open;
    }

    @Override
    public void close() {
        // The transport belongs to the node, which closes it.
    }
}
