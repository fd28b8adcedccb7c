package org.consort.internal;

/** Creates daemon threads, which do not keep the JVM alive. */
public final class Daemons {

    private Daemons() {}

    /** Creates a daemon thread without starting it. */
    public static Thread create(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Creates and starts a daemon thread. */
    public static Thread start(Runnable task, String name) {
        Thread thread = create(task, name);
        thread.start();
        return thread;
    }
}
