package org.consort.spi.protocol;

import org.consort.MemberId;
import org.consort.Provisional;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;

/**
 * Creates the protocols of one type. The factory is an OSGi service with the property {@code consort.protocol} (its
 * type), or is found by {@link java.util.ServiceLoader} in a plain JVM.
 */
public interface ProtocolFactory {

    /** Returns the name of the protocol type that this factory creates, for example {@code ring}. */
    String type();

    /**
     * The version of the protocol's frames. A member with an incompatible version can't join the group, and a bundle
     * can't be updated to an incompatible version while the group runs.
     */
    default WireVersion wire() {
        return WireVersion.FIRST;
    }

    /**
     * Checks that the settings are known, in range, and safe for a view. Called before a group is bootstrapped, and
     * before every view that adds or removes a member.
     *
     * @param settings the protocol's own settings, without the prefix
     * @throws IllegalArgumentException if the settings are invalid; the message explains what is wrong, why, and what
     *     to set
     */
    void validate(Settings settings, View view);

    /**
     * True if protocols with these settings store records on disk. The host then provides the storage, and recovers the
     * group from it after all members have crashed, see {@link DurableProtocol#resume}.
     *
     * @param settings settings that were checked before
     */
    @Provisional
    default boolean isDurable(Settings settings) {
        return false;
    }

    /**
     * False for an adapter whose engine has its own threads, clocks or files. The host then
     * {@linkplain EngineProtocol#prepare prepares} its instances. The test kit runs them in real time, so a failure
     * can't be replayed from a seed.
     */
    @Provisional
    default boolean isDeterministic() {
        return true;
    }

    /**
     * Creates the protocol of one member for one epoch.
     *
     * <p>A JVM may run several members and groups, on different threads. So instances must share no mutable state, and
     * a deterministic instance must have no effects except through its {@code context}.
     *
     * @param settings settings that were checked before
     * @param context a {@link DurableContext} if the settings are {@linkplain #isDurable durable}
     * @return a {@link DurableProtocol} if the settings are durable
     */
    Protocol create(Settings settings, MemberId self, ProtocolContext context);
}
