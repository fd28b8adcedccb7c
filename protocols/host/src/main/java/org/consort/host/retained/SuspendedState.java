package org.consort.host.retained;

import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.host.kernel.context.GroupContext;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * The state that a suspended node leaves for the next node in the same process, in
 * {@link org.consort.host.base.runtime.Environment#suspendedGroups}. It is lost when the process ends, like any state
 * in memory. The host's classes may be replaced meanwhile, so it is stored there in plain lists and arrays.
 *
 * @param retained the copy that the node may continue with
 * @param notes the encoded metadata that {@link RetainedState} has about that copy
 * @param unsaved the copies that still need rescue files. The retained copy may be among them
 */
@SuppressWarnings("ArrayRecordComponent") // An array component is safe, because instances are never compared.
record SuspendedState(Optional<LocalSnapshot> retained, byte[] notes, Set<LocalSnapshot> unsaved) {
    private static final Logger LOG = PlainTextLogger.of(SuspendedState.class);
    private static final int FORMAT = 1;

    /** Stores this state in the environment for the next node. Must be called on the transfer executor. */
    void put(GroupContext groupContext) {
        String group = groupContext.requestedSettings().name();
        Set<LocalSnapshot> all = new LinkedHashSet<>(unsaved);
        retained.ifPresent(all::add);
        // The next node finds the copies that are in files.
        all.removeIf(copy -> copy.saved().isPresent());
        List<List<?>> copies = new ArrayList<>();
        for (LocalSnapshot copy : all) {
            try {
                copies.add(List.of(copy.detach(), retained.equals(Optional.of(copy)), unsaved.contains(copy)));
                LOG.info(
                        "group={} retained=suspended index={}",
                        group,
                        copy.head().lastIndex());
            } catch (IOException | RuntimeException e) {
                LOG.error("CONSORT-H305 group={} this node can't retain the group's state", group, e);
            }
        }
        if (!copies.isEmpty()) {
            // Merges with any earlier entry, because the state of a failed member may take longer to write and is
            // handed over separately.
            groupContext
                    .environment()
                    .suspendedGroups()
                    .merge(
                            group,
                            List.of(FORMAT, notes, copies),
                            (other, own) -> List.of(
                                    FORMAT,
                                    retained.isPresent() ? notes : other.get(1),
                                    Stream.concat(((List<?>) other.get(2)).stream(), copies.stream())
                                            .toList()));
        }
    }

    static Optional<SuspendedState> take(GroupContext groupContext) {
        String group = groupContext.requestedSettings().name();
        Optional<SuspendedState> found = Optional.ofNullable(
                        groupContext.environment().suspendedGroups().get(group))
                .map(parts -> read(parts, groupContext));
        groupContext.environment().suspendedGroups().remove(group);
        return found;
    }

    private static SuspendedState read(List<?> parts, GroupContext groupContext) {
        try {
            if (!parts.get(0).equals(FORMAT)) {
                throw new IOException("it has format " + parts.get(0));
            }
            Optional<LocalSnapshot> retained = Optional.empty();
            Set<LocalSnapshot> unsaved = new LinkedHashSet<>();
            for (Object each : (List<?>) parts.get(2)) {
                List<?> fields = (List<?>) each;
                LocalSnapshot copy = LocalSnapshot.attach(
                        (List<?>) fields.get(0),
                        groupContext.executors().transfer(),
                        groupContext.environment().dataDirectory());
                retained = (Boolean) fields.get(1) ? Optional.of(copy) : retained;
                if ((Boolean) fields.get(2)) {
                    unsaved.add(copy);
                }
            }
            return new SuspendedState(retained, (byte[]) parts.get(1), unsaved);
        } catch (IOException | RuntimeException e) {
            throw new IllegalStateException(
                    "this version of the host can't read the state that the previous one had in memory (" + e
                            + "). Install that version again, or restart the process to continue without the state",
                    e);
        }
    }
}
