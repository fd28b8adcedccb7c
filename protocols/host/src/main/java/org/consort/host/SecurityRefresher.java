package org.consort.host;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.Group.Condition;
import org.consort.Registration;
import org.consort.SecurityLevel;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.security.GroupSecurity;
import org.consort.internal.FullHeap;

/**
 * Calls {@link GroupSecurity#refresh} periodically, so that changes of the group's secrets take effect. It has its own
 * executor, so that a slow file system delays nothing else, and busy workers don't delay the revocation of a secret.
 * Thread-safe.
 */
final class SecurityRefresher {

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private static final int OVERDUE_CHECKS = 5;

    private final String group;
    private final GroupSecurity security;
    private final Environment environment;
    private final Runnable refresh = FullHeap.retrying(this::refresh);
    private final AtomicInteger checksWithoutRefresh = new AtomicInteger();
    private Optional<Environment.TaskExecutor> executor = Optional.empty();
    private Registration timer = () -> {};
    private boolean isClosed;

    SecurityRefresher(String group, GroupSecurity security, Environment environment) {
        this.group = group;
        this.security = security;
        this.environment = environment;
    }

    /** Refreshes the secrets now, and periodically from then on. Does nothing at security level {@code none}. */
    synchronized void start() {
        if (isClosed || security.settings().level() == SecurityLevel.NONE) {
            return;
        }
        executor = executor.or(() -> Optional.of(environment.executor(group, "secrets")));
        executor.orElseThrow().execute(refresh);
    }

    private void refresh() {
        try {
            security.refresh();
            checksWithoutRefresh.set(0);
        } finally {
            schedule();
        }
    }

    /** Counts a second in which the secrets should have been refreshed. */
    void check() {
        if (security.settings().level() != SecurityLevel.NONE) {
            checksWithoutRefresh.incrementAndGet();
        }
    }

    /** Returns a condition if the refresh hangs or keeps failing, because a removed secret then stays valid. */
    Optional<Condition> condition() {
        return checksWithoutRefresh.get() < OVERDUE_CHECKS
                ? Optional.empty()
                : Optional.of(new Condition(
                        Condition.Kind.SECURITY_NOT_APPLIED,
                        "this node does not read its secrets any more, so a removed secret stays valid: check the file"
                                + " system of the secrets, or restart this node"));
    }

    private synchronized void schedule() {
        timer.close();
        if (!isClosed) {
            timer = environment.after(INTERVAL_NANOS, this::start);
        }
    }

    synchronized void close() {
        isClosed = true;
        timer.close();
        executor.ifPresent(Environment.TaskExecutor::close);
    }
}
