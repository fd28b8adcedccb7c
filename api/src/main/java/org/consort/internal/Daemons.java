package org.consort.internal;

/** Threads that do not keep the JVM alive. */
public final class Daemons {

    private Daemons() {}

    /** Creates one without starting it. */
    public static Thread create(Runnable task, String name) {
        Thread thread = new Thread(task, name);
        thread.setDaemon(true);
        return thread;
    }

    /** Creates and starts one. */
    public static Thread start(Runnable task, String name) {
        Thread thread = create(task, name);
        thread.start();
        return thread;
    }
}
