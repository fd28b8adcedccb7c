package org.consort.links;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.consort.spi.transport.ChannelRequest;
import org.slf4j.Logger;

/**
 * The open channels of one transport, by group name. Incoming connections look up their group here, and a closing
 * transport uses it to send goodbye messages on all channels at once. Thread-safe.
 */
public final class ChannelRegistry<C extends GroupChannel> {

    private static final int FRAME_LIMIT_BYTES = 64 << 20;

    private static final Logger LOG = PlainTextLogger.of(ChannelRegistry.class);
    /** The margin that is added to the timeout for goodbye messages, to allow time for closing the sockets. */
    private static final long MARGIN_MILLIS = 2000;

    private final LinkSettings settings;
    private final Map<String, C> groups = new ConcurrentHashMap<>();
    private final Set<GroupChannel> leaving = ConcurrentHashMap.newKeySet();
    /** Weak references to all channels, including closed channels, whose group thread may still be in use. */
    private final Set<GroupChannel> channels =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private boolean closed;

    /** Creates an empty registry. */
    public ChannelRegistry(LinkSettings settings) {
        this.settings = settings;
    }

    /** Returns the channel of the group with the given name, if there is one. */
    public Optional<C> find(String name) {
        return Optional.ofNullable(groups.get(name));
    }

    /**
     * Passes a crash report to its group. Returns false if the group has no channel on this transport, or its queue of
     * reports is full.
     */
    public boolean accept(CrashReport report) {
        return find(report.group()).map(channel -> channel.accept(report)).orElse(false);
    }

    /** The number of open channels. */
    public int count() {
        return groups.size();
    }

    /**
     * Opens a channel.
     *
     * @param address the address of the transport, for error messages
     * @throws IllegalArgumentException if the request cannot be met; the message gives the reason
     * @throws IllegalStateException if the group has a channel already, or the transport is closed
     */
    public synchronized C open(ChannelRequest request, String address, Supplier<C> factory) {
        check(request);
        String here = "transport " + settings.transport() + " at " + address;
        if (closed) {
            throw new IllegalStateException(here + " is closed");
        }
        if (groups.containsKey(request.group())) {
            throw new IllegalStateException("group '" + request.group() + "' already has a channel of " + here);
        }
        C channel = factory.get();
        channel.begin();
        // Publish the channel only after it has begun, so that the handler's opened() is called before any link is
        // reported.
        groups.put(request.group(), channel);
        channels.add(channel);
        return channel;
    }

    private void check(ChannelRequest request) {
        if (request.frameLimitBytes() < 1 || request.frameLimitBytes() > FRAME_LIMIT_BYTES) {
            throw new IllegalArgumentException("group '" + request.group() + "' requests frames of "
                    + request.frameLimitBytes() + " bytes; transport "
                    + settings.transport() + " allows 1 to " + FRAME_LIMIT_BYTES);
        }
        int bytes = request.group().getBytes(StandardCharsets.UTF_8).length;
        if (bytes < 1 || bytes > ChannelRequest.GROUP_LIMIT) {
            throw new IllegalArgumentException(
                    "a group name must have 1 to " + ChannelRequest.GROUP_LIMIT + " bytes: '" + request.group() + "'");
        }
    }

    /**
     * Removes a closing channel, so that incoming connections no longer find its group. Closing the transport still
     * waits for the channel to finish.
     */
    void leave(GroupChannel channel) {
        leaving.add(channel);
        groups.remove(channel.request().group(), channel);
        channel.closeFuture().thenRun(() -> leaving.remove(channel));
    }

    /**
     * Removes all channels that share the event loop of a hung channel, and returns the channels that were still open.
     */
    synchronized List<GroupChannel> abandon(GroupChannel hung) {
        hung.retireLoop();
        leaving.removeIf(channel -> channel.loop().equals(hung.loop()));
        List<GroupChannel> lost = new ArrayList<>(groups.values());
        lost.removeIf(channel -> !channel.loop().equals(hung.loop()));
        groups.values().removeAll(lost);
        lost.forEach(GroupChannel::stop);
        return lost;
    }

    /** Refuses new channels from now on. Returns false if the registry was already closed. */
    public synchronized boolean close() {
        boolean first = !closed;
        closed = true;
        return first;
    }

    /**
     * Sends goodbye messages in all groups at once, and waits for the peers to acknowledge them, up to a timeout. Call
     * this method before the port closes.
     */
    public void goodbye(String address) {
        List<CompletableFuture<Void>> goodbyes = new ArrayList<>();
        Set<GroupChannel> all = new HashSet<>(groups.values());
        all.addAll(leaving);
        for (GroupChannel group : all) {
            CompletableFuture<Void> goodbye = new CompletableFuture<>();
            goodbyes.add(goodbye);
            group.loop().execute(() -> group.goodbye().thenRun(() -> goodbye.complete(null)));
        }
        try {
            Blocking.get(
                    CompletableFuture.allOf(goodbyes.toArray(CompletableFuture[]::new)),
                    settings.goodbyeMillis() + MARGIN_MILLIS,
                    TimeUnit.MILLISECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (TimeoutException | ExecutionException e) {
            LOG.warn(
                    "CONSORT-T201 transport={} closing address={} before all peers were notified: the thread of a group is blocked",
                    settings.transport(),
                    address);
        }
    }

    /** Makes the threads of all groups reject new tasks. */
    public void stop() {
        synchronized (channels) {
            channels.forEach(GroupChannel::stop);
        }
    }
}
