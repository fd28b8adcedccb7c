package org.consort.spi.model;

import org.consort.Group;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;

/**
 * Creates one model for each group that has it. The factory is an OSGi service with the property {@code consort.abstraction} (the model's name), or
 * is found by {@link java.util.ServiceLoader}, or is passed to {@link org.consort.Node#join} in a plain JVM.
 */
public interface ModelFactory {

    /** The model's name. Log entries contain a hash of it. All members of a group have the same models. */
    String name();

    /** The type with which users request the API object; {@link Model#api} returns an instance of it. */
    Class<?> type();

    /**
     * The version of the model's log entries and snapshots. A member with an incompatible version can't join the group, and a bundle can't be updated
     * to one while the group runs.
     */
    default WireVersion wire() {
        return WireVersion.FIRST;
    }

    /**
     * Creates the model of one group at this node. Called once during {@link org.consort.Node#join}, which throws the exceptions of this method.
     *
     * @param settings the model's own settings, without the prefix {@code NAME.}
     * @param group the API object of the group; must not be called yet
     * @throws IllegalArgumentException for an unknown or invalid setting
     */
    Model create(Settings settings, Group group);
}
