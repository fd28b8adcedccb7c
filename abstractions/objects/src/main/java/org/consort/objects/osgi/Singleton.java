package org.consort.objects.osgi;

/**
 * A component that depends on a leader condition, as it is at this node now.
 *
 * @param name the name in messages
 * @param identity changes when the component's bundle or configuration changes
 * @param cause why it can't start; empty if it can
 * @param restart activates a failed component again, without waiting
 */
record Singleton(String name, String identity, State state, String cause, Runnable restart) {

    enum State {
        /** It lacks nothing but the leadership. */
        STARTABLE,
        /** It is being activated, unless Declarative Services has given up without recording a failure. */
        SATISFIED,
        /** It is activated when its service is first used, and that has not happened yet. */
        OFFERED,
        ACTIVE,
        /** It lacks a service or its configuration. */
        WAITING,
        FAILED,
        DISABLED
    }

    /** Returns the stand-in for a bundle that listens for the condition without a component. It can always start. */
    static Singleton listener(long bundleId) {
        return new Singleton("bundle " + bundleId, "listener " + bundleId, State.STARTABLE, "", () -> {});
    }
}
