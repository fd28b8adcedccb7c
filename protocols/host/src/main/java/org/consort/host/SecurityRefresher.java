package org.consort.host;

import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.consort.Registration;
import org.consort.SecurityLevel;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.security.GroupSecurity;

/**
 * Calls {@link GroupSecurity#refresh} periodically, so that changes of the group's secrets take effect. It has its own
 * executor, so that a slow file system delays nothing else, and busy workers don't delay the revocation of a secret.
 * Thread-safe.
 */
final class SecurityRefresher {

    private static final long INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(500);

    private final String group;
    private final GroupSecurity security;
    private final Environment environment;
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
        executor.orElseThrow().execute(() -> {
            try {
                security.refresh();
            } finally {
                schedule();
            }
        });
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
