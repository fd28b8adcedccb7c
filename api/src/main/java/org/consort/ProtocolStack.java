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
 * @param security the security level of the links, as in the group's setting {@code security}; empty in a proposal that
 *     keeps the group's level
 * @param settings the protocol's own settings, without the prefix; missing ones have their defaults
 */
public record ProtocolStack(String protocol, String transport, String security, Map<String, String> settings) {

    /** Copies the settings. */
    public ProtocolStack {
        Objects.requireNonNull(protocol, "protocol");
        Objects.requireNonNull(transport, "transport");
        Objects.requireNonNull(security, "security");
        settings = Map.copyOf(settings);
    }

    /** Creates a stack that keeps the group's current security level. */
    public ProtocolStack(String protocol, String transport, Map<String, String> settings) {
        this(protocol, transport, "", settings);
    }

    /** Creates a stack that keeps the group's current transport and security level. */
    public ProtocolStack(String protocol, Map<String, String> settings) {
        this(protocol, "", "", settings);
    }

    /**
     * Returns a stack of this protocol with its default settings. It keeps the group's current transport and security
     * level.
     */
    public static ProtocolStack of(String protocol) {
        return new ProtocolStack(protocol, Map.of());
    }

    /** Returns a copy with the transport of this name. */
    public ProtocolStack over(String name) {
        return new ProtocolStack(protocol, name, security, settings);
    }

    /** Returns a copy with this security level. */
    public ProtocolStack secured(String level) {
        return new ProtocolStack(protocol, transport, level, settings);
    }

    /** Returns a copy with this protocol setting added or replaced. */
    public ProtocolStack with(String name, String value) {
        Map<String, String> more = new TreeMap<>(settings);
        more.put(name, value);
        return new ProtocolStack(protocol, transport, security, more);
    }

    /** The protocol, its settings by name, the transport and the security level, in a readable form. */
    @Override
    public String toString() {
        String ordering = settings.isEmpty() ? protocol : protocol + new TreeMap<>(settings);
        String links = transport.isEmpty() ? ordering : ordering + " over " + transport;
        return security.isEmpty() || security.equals("none") ? links : links + ", " + security;
    }
}
