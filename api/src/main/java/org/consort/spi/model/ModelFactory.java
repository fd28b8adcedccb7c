package org.consort.spi.model;

import java.nio.ByteBuffer;
import org.consort.Group;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;

/**
 * Creates one model for each group that has it. The factory is an OSGi service with the property
 * {@code consort.abstraction} (the model's name), or is found by {@link java.util.ServiceLoader}, or is passed to
 * {@link org.consort.Node#join} in a plain JVM.
 */
public interface ModelFactory {

    /** The model's name. Log entries contain a hash of it. A node needs all models of its group. */
    String name();

    /** The type with which users request the API object; {@link Model#api} returns an instance of it. */
    Class<?> type();

    /**
     * The version of the model's log entries and snapshots. Increase the minor number with each change of their format
     * or effect; see {@link #requiredLevel} and {@link StateMachine#levelChanged}. A node can't join the group or read
     * its log if it has another major number, or a minor number below the group's {@linkplain org.consort.VersionLevel
     * version level}.
     */
    default WireVersion wire() {
        return WireVersion.FIRST;
    }

    /**
     * Returns the minor number of the first {@link #wire} version that can apply this entry. While the group's version
     * level is lower, the host refuses to submit the entry, and never passes it to {@link StateMachine#apply}. Older
     * versions must reject it without changing their state. May be called from any thread. The result must depend only
     * on the payload.
     *
     * @param payload read-only, big-endian, and starting at index 0. It may be malformed: then return 0, or throw
     *     {@link org.consort.spi.MalformedException}, which is treated like 0
     */
    default int requiredLevel(ByteBuffer payload) {
        return 0;
    }

    /**
     * Creates the model of one group at this node. Called once during {@link org.consort.Node#join}, which propagates
     * the exceptions of this method, or when the model is installed later. A container also calls it to check changed
     * settings, and discards the result, so this method must not start anything.
     *
     * @param settings the model's own settings, without the prefix {@code NAME.}
     * @param group the API object of the group; must not be called yet
     * @throws IllegalArgumentException for an unknown or invalid setting
     */
    Model create(Settings settings, Group group);
}
