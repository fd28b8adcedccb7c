package org.consort;

/**
 * The version level of a module, which determines the operations of that module that a group may use. A level is the
 * minor number of a wire version. See {@link GroupAdmin#raiseVersionLevels}.
 *
 * @param module the name of a model, or {@link #HOST}
 * @param level the group's level, or {@link #NONE}
 * @param installed the highest level that this node supports
 */
public record VersionLevel(String module, int level, int installed) {

    /** The module name of the host, which is the only module that is not a model. */
    public static final String HOST = "host";

    /**
     * The level of a model that was installed after the group was bootstrapped. Such a model accepts no entries until
     * the levels are raised.
     */
    public static final int NONE = -1;
}
