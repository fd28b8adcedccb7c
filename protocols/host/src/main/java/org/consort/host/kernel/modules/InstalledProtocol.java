package org.consort.host.kernel.modules;

import java.io.IOException;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.protocol.EngineProtocol;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;

/**
 * Wraps a protocol's factory and caches its constant properties. Each is requested from the factory only once, at a
 * time when a failure of the factory does no harm. Thread-safe.
 */
public final class InstalledProtocol implements ProtocolFactory {

    private final ProtocolFactory factory;
    private final String origin;
    private final String type;
    private final WireVersion wire;
    private final boolean isDeterministic;
    private final Map<Map<String, String>, Boolean> durability = new ConcurrentHashMap<>();

    /** @param origin the factory's bundle or class, for messages to operators */
    public InstalledProtocol(ProtocolFactory factory, String origin) {
        this.factory = factory;
        this.origin = origin;
        this.type = Objects.requireNonNull(factory.type(), "type");
        this.wire = Objects.requireNonNull(factory.wire(), "wire");
        this.isDeterministic = factory.isDeterministic();
    }

    /** Returns a description of a protocol and its origin, for operators. */
    public static String describe(ProtocolFactory factory) {
        String origin = factory instanceof InstalledProtocol installed
                ? installed.origin
                : "class " + factory.getClass().getName();
        return "protocol '" + factory.type() + "' (" + origin + ")";
    }

    /**
     * Describes why an instance could not be created or {@linkplain EngineProtocol#prepare prepared}, for operators.
     */
    public static String describeFailure(ProtocolFactory factory, Throwable e) {
        return describe(factory) + " can't be created: " + (isRefusal(e) ? e.getMessage() : e);
    }

    /** Returns true if a protocol has thrown this because of its settings or its machine, and not because of a bug. */
    public static boolean isRefusal(Throwable e) {
        return e.getClass() == IOException.class || e.getClass() == IllegalArgumentException.class;
    }

    @Override
    public String type() {
        return type;
    }

    @Override
    public WireVersion wire() {
        return wire;
    }

    @Override
    public void validate(Settings settings, View view) {
        factory.validate(settings, view);
    }

    /**
     * Returns the cached answer, or asks the factory. No lock is held during that call, because the factory may hang.
     */
    @Override
    public boolean isDurable(Settings settings) {
        Boolean known = durability.get(settings.values());
        if (known == null) {
            known = factory.isDurable(settings);
            durability.put(settings.values(), known);
        }
        return known;
    }

    @Override
    public boolean isDeterministic() {
        return isDeterministic;
    }

    @Override
    public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
        return factory.create(settings, self, context);
    }

    @Override
    public String toString() {
        return describe(this);
    }
}
