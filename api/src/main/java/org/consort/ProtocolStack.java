package org.consort;

import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * The protocol and transport that a group runs on, with their settings. It is the same at all members and part of the
 * replicated state, so a joiner adopts it.
 *
 * @param protocol type of the protocol that orders the log, for example {@code ring}
 * @param transport name of the transport, which is the same at every node; empty in a proposal that keeps the group's
 *     transport
 * @param settings the protocol's own settings, without the prefix; missing ones have their defaults
 */
public record ProtocolStack(String protocol, String transport, Map<String, String> settings) {

    /** Copies the settings. */
    public ProtocolStack {
        Objects.requireNonNull(protocol, "protocol");
        Objects.requireNonNull(transport, "transport");
        settings = Map.copyOf(settings);
    }

    /** Creates a stack that keeps the group's current transport. */
    public ProtocolStack(String protocol, Map<String, String> settings) {
        this(protocol, "", settings);
    }

    /** Returns a stack of this protocol with its default settings. It keeps the group's current transport. */
    public static ProtocolStack of(String protocol) {
        return new ProtocolStack(protocol, Map.of());
    }

    /** Returns a copy that uses the transport with the given name. */
    public ProtocolStack over(String name) {
        return new ProtocolStack(protocol, name, settings);
    }

    /** Returns a copy with this protocol setting added or replaced. */
    public ProtocolStack with(String name, String value) {
        Map<String, String> more = new TreeMap<>(settings);
        more.put(name, value);
        return new ProtocolStack(protocol, transport, more);
    }

    /** The protocol, its settings by name and the transport, in a readable form. */
    @Override
    public String toString() {
        String ordering = settings.isEmpty() ? protocol : protocol + new TreeMap<>(settings);
        return transport.isEmpty() ? ordering : ordering + " over " + transport;
    }
}
