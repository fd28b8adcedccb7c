package org.consort.host;

import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import org.consort.Group;
import org.consort.PlainText;
import org.consort.host.base.runtime.Environment;
import org.slf4j.LoggerFactory;

/**
 * Periodically prints why a node is still waiting to join its group. It is used only if there is no SLF4J provider,
 * because the reason would then not appear in any log.
 */
final class JoinReminder {

    private static final long FIRST_SECONDS = 10;
    private static final long PAUSE_SECONDS = 60;

    private final Group group;
    private final Environment environment;
    private final PrintStream out;

    JoinReminder(Group group, Environment environment, PrintStream out) {
        this.group = group;
        this.environment = environment;
        this.out = out;
    }

    /** Returns true if there is no SLF4J provider, so that all log messages are discarded. */
    static boolean isNeeded() {
        return LoggerFactory.getILoggerFactory().getClass().getSimpleName().equals("NOPLoggerFactory");
    }

    void begin() {
        after(FIRST_SECONDS);
    }

    private void after(long seconds) {
        environment.after(TimeUnit.SECONDS.toNanos(seconds), this::remind);
    }

    private void remind() {
        if (group.state() == Group.State.JOINING) {
            out.println("Consort: this node is not in group '" + group.name() + "' yet: "
                    + PlainText.line(group.stateDetail())
                    + ". To see the log, add an SLF4J provider to the class path, for example slf4j-simple.");
            after(PAUSE_SECONDS);
        }
    }
}
