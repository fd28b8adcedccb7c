package org.consort.host.durable.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.VersionLevel;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.UnknownFormatException;
import org.consort.host.durable.storage.LogFiles;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.internal.formats.FormatOneRules;
import org.consort.spi.model.ModelFactory;

/**
 * Recognizes the logs of format 1, which only {@code consort migrate} converts. The model {@code services} recognizes
 * its own snapshots, and a stack with security shows the format in its name. Any other log has the same bytes in
 * formats 1 and 2, so it may be used only if its entries have the same results in both.
 */
public final class FormatOne {

    /** In format 1, the name of a stack's transport includes the security level. */
    private static final String TRANSPORT_WITH_SECURITY = ".*\\+(authenticated|encrypted)(:.*)?";

    private FormatOne() {}

    /** Returns true if the stack of this snapshot shows that it has format 1. */
    public static boolean isShownBy(GroupSnapshot.Head head) {
        return head.stack().transport().matches(TRANSPORT_WITH_SECURITY);
    }

    /** Returns true if nothing shows whether the log with this snapshot has format 1 or 2. */
    public static boolean isPossible(Disk log, GroupSnapshot.Head head) throws IOException {
        VersionLevels levels = VersionLevels.of(head);
        return !isShownBy(head)
                && !levels.has("services")
                && levels.level(VersionLevel.HOST) == 0
                && !log.names().contains(LogFiles.FORMAT);
    }

    /**
     * Throws if the result of an entry depends on the format of this log, which is {@linkplain #isPossible unknown}.
     */
    public static void check(Disk log, SavedState saved, ModelFactory model) throws IOException {
        Optional<String> difference = difference(saved, model);
        if (difference.isPresent()) {
            throw new UnknownFormatException("the log in " + log.where() + " does not show its format, and "
                    + difference.get() + ". If commit fd3a8460 wrote the log, see 'Data of format 1' in"
                    + " docs/operations/backup.md. If a later version did, create the empty file '" + LogFiles.FORMAT
                    + "' in that directory, and try again");
        }
    }

    /** Describes the first entry to which this model may give another result than format 1 did. */
    public static Optional<String> difference(SavedState saved, ModelFactory model) throws IOException {
        List<String> differences = new ArrayList<>();
        if (model instanceof FormatOneRules rules
                && VersionLevels.of(saved.head()).has(model.name())
                && !saved.tail().isEmpty()) {
            OfflineModel.load(saved, model, (made, context) -> rules.checkingMachine(made, context, differences::add));
        }
        return differences.stream().findFirst();
    }
}
