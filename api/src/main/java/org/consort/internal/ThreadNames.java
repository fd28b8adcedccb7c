package org.consort.internal;

/** Keeps a thread's name out of the log. Karaf names a thread after its command line, which may have a password. */
public final class ThreadNames {

    private ThreadNames() {}

    /** Runs an action that logs, and gives the current thread a neutral name meanwhile. */
    public static void hiddenDuring(Runnable action) {
        Thread thread = Thread.currentThread();
        String name = thread.getName();
        thread.setName("consort-caller");
        try {
            action.run();
        } finally {
            thread.setName(name);
        }
    }
}
