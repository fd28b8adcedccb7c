package org.consort.junit;

import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.spi.Settings;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.consort.spi.transport.TransportFactory;

/**
 * The transport of one node on an {@link InProcessNetwork}, from the node's start until it is stopped or killed. The
 * transport is also its own factory.
 */
final class InProcessTransport implements Transport, TransportFactory {

    static final String TYPE = "in-process";

    private final InProcessNetwork network;
    private final String name;
    private final Map<String, InProcessChannel> channels = new ConcurrentHashMap<>();
    private volatile boolean isListening = true;

    /** True while the node is paused. Accessed only on the network's event loop. */
    private boolean isPaused;

    InProcessTransport(InProcessNetwork network, String name) {
        this.network = network;
        this.name = name;
    }

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public boolean isExposed() {
        return false;
    }

    @Override
    public String address() {
        return name;
    }

    /**
     * Accepts any settings. This transport has none of its own, and ignores the settings of the transport that it
     * replaces.
     */
    @Override
    public void validate(Settings settings) {}

    @Override
    public Transport open(Settings settings) {
        return this;
    }

    @Override
    public Channel open(ChannelRequest request, ChannelHandler handler) {
        if (request.authenticator()
                .filter(guard -> guard.dial().opening().length > 0)
                .isPresent()) {
            throw new IllegalStateException("ConsortExtension has no security levels: remove the setting 'security'");
        }
        InProcessChannel channel = new InProcessChannel(network, this, request, handler);
        if (channels.putIfAbsent(request.group(), channel) != null) {
            throw new IllegalStateException("group " + request.group() + " already has a channel");
        }
        network.execute(channel::begin);
        return channel;
    }

    Collection<InProcessChannel> channels() {
        return channels.values();
    }

    Optional<InProcessChannel> channel(String group) {
        return Optional.ofNullable(channels.get(group)).filter(InProcessChannel::isOpen);
    }

    void remove(InProcessChannel channel) {
        channels.values().remove(channel);
    }

    /** Returns true until the node is killed or closed. After that, the node sends and receives nothing. */
    boolean isListening() {
        return isListening;
    }

    boolean isPaused() {
        return isPaused;
    }

    void pause() {
        isPaused = true;
    }

    void resume() {
        isPaused = false;
        channels().forEach(InProcessChannel::wake);
    }

    /**
     * Closes all links abruptly, without notifying the peers. Tasks still run, so that the node can fail its futures
     * and end its threads.
     */
    void kill() {
        isListening = false;
        resume();
    }

    @Override
    public void close() {
        network.change(() -> {
            channels().forEach(InProcessChannel::close);
            kill();
        });
    }
}
