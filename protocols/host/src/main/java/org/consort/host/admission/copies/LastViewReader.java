package org.consort.host.admission.copies;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.DiskInUseException;
import org.consort.host.base.wire.LastView;
import org.consort.host.durable.storage.LastViewFile;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * Reads the last-view file of an earlier incarnation, which tells a restarted node how that incarnation has ended, and
 * whom it was with. Runs on the group's thread.
 */
public final class LastViewReader {

    private static final Logger LOG = PlainTextLogger.of(LastViewReader.class);
    private static final long RETRY_NANOS = 1_000_000_000L;

    private final MemberContext context;
    private final Disk disk;
    private final Consumer<String> onAddress;
    private boolean reading;
    private OptionalLong previousTimeline = OptionalLong.empty();
    private volatile boolean closed;

    /** @param onAddress receives the addresses of former members that are found on disk */
    public LastViewReader(MemberContext context, Disk disk, Consumer<String> onAddress) {
        this.context = context;
        this.disk = disk;
        this.onAddress = onAddress;
    }

    /** Starts reading the file, if this node keeps files. */
    public void begin() {
        if (context.environment().keepsFiles()) {
            reading = true;
            context.executors().storage().execute(this::read);
        }
    }

    /** Reads the last-view file and passes the result to the group's thread. Runs on the storage executor. */
    private void read() {
        if (closed) {
            return;
        }
        Optional<LastView> found = Optional.empty();
        boolean isNew = false;
        boolean isDamaged = false;
        try {
            found = LastViewFile.read(disk);
            isNew = found.isEmpty();
        } catch (DiskInUseException e) {
            // Retries, because without its last view this node could bootstrap a second group.
            context.execute(() -> context.explain(String.valueOf(e.getMessage())));
            context.environment()
                    .after(RETRY_NANOS, () -> context.executors().storage().execute(this::read));
            return;
        } catch (IOException e) {
            LOG.warn(
                    "CONSORT-H410 group={} the last view in {} can't be read: {}",
                    context.name(),
                    disk.where(),
                    e.toString());
            isDamaged = true;
        }
        Optional<LastView> last = found.filter(
                one -> one.report().member().name().equals(context.self().name()));
        boolean wasInNone = isNew;
        boolean forgets = isDamaged;
        context.execute(() -> {
            reading = false;
            // A damaged file is no loss if an earlier incarnation in this process has passed on the names of the
            // members.
            context.notes().lastViewLost(forgets && context.notes().others().isEmpty());
            last.ifPresent(this::restoreLastView);
            if (wasInNone && context.notes().others().isEmpty()) {
                context.notes().wasWith(List.of(context.self().name()));
            }
        });
    }

    private void restoreLastView(LastView last) {
        MemberId before = last.report().member();
        LOG.info(
                "group={} member={} previous={} view={} others={}",
                context.name(),
                context.self(),
                before,
                last.report().number(),
                last.addresses());
        context.notes().endedOnDisk(last.report());
        previousTimeline = OptionalLong.of(last.report().timeline());
        // Under last-survivor, protocols generate timeline IDs that contain no timestamp, so the ID is not recorded.
        if (context.settings().policy() != View.Policy.LAST_SURVIVOR) {
            context.notes().noteTimeline(last.report().timeline(), before.incarnation());
        }
        if (!context.self().succeeds(before)) {
            context.notes().noteIncarnation(before.incarnation());
            context.finish(End.MUST_REJOIN, "the clock of this node was set back since its last start");
            return;
        }
        context.notes().wasWith(last.others());
        last.addresses().forEach(onAddress);
    }

    /** Returns true while the last-view file is being read. Until then, this node does not search for the group. */
    public boolean isReading() {
        return reading;
    }

    /** Returns true if the last view that an earlier incarnation has written to disk is on the given timeline. */
    public boolean wasLastOn(long timeline) {
        return previousTimeline.equals(OptionalLong.of(timeline));
    }

    /** Stops the attempts to read the file. Called when this member has ended. */
    public void close() {
        closed = true;
    }
}
