package org.consort.host.durable.storage;

import java.io.IOException;
import org.consort.Group.Condition.Kind;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.runtime.Disk;
import org.consort.host.kernel.context.MemberContext;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Rewrites the {@link LogOwner} file if it is deleted while the node runs. Without that file, the node could not
 * restart from its log. Runs on the group's thread.
 */
final class OwnerCheck {
    private static final Logger LOG = PlainTextLogger.of(OwnerCheck.class);
    private static final long INTERVAL_NANOS = 1_000_000_000L;

    private final MemberContext context;
    private final Disk disk;
    private final Conditions.Source failing;

    /**
     * The time of the next check. It is {@link Long#MAX_VALUE} during a check, so that checks don't pile up behind a
     * disk that hangs.
     */
    private long dueNanos = Long.MIN_VALUE;

    OwnerCheck(MemberContext context, Disk disk) {
        this.context = context;
        this.disk = disk;
        this.failing = context.conditions().source(Kind.DISK_FAILING);
    }

    /** @param hasLog whether this node has a log, so that a restart would need the owner file */
    void tick(boolean hasLog, long nowNanos) {
        if (!hasLog) {
            failing.clear();
        } else if (nowNanos >= dueNanos) {
            dueNanos = Long.MAX_VALUE;
            LogOwner owner = new LogOwner(context.name(), context.voterId());
            context.executors().storage().execute(() -> {
                String trouble = repair(owner);
                context.execute(() -> {
                    dueNanos = context.now() + INTERVAL_NANOS;
                    failing.set(trouble);
                });
            });
        }
    }

    /**
     * Rewrites the owner file if it is missing. Returns the reason if that fails, and otherwise an empty string. Runs
     * on the storage executor.
     */
    private String repair(LogOwner owner) {
        try {
            if (LogOwner.isMissing(disk)) {
                owner.claim(disk);
                LOG.warn(
                        "CONSORT-H419 group={} the file 'owner' in {} was deleted, and is written again",
                        owner.group(),
                        disk.where());
            }
            return "";
        } catch (IOException e) {
            return "the file 'owner' in " + disk.where() + " was deleted, and can't be written again: " + e.getMessage()
                    + ". Don't restart this node until the file has been written";
        }
    }
}
