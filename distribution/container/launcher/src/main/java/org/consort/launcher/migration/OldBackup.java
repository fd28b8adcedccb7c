package org.consort.launcher.migration;

import java.io.BufferedInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.StreamFraming;
import org.consort.host.base.wire.TailCodec;
import org.consort.host.durable.backup.BackupFile;
import org.consort.host.durable.backup.BackupLabel;
import org.consort.host.durable.backup.SavedState;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.spi.ByteReader;
import org.consort.spi.protocol.UndeliveredTail;

/** Reads a backup or rescue file of format 1. It has today's first line, but no label, and no list of epochs. */
public final class OldBackup {

    private OldBackup() {}

    /**
     * Verifies and reads a file. It may also be what this version's {@code log export} has made of an old log.
     *
     * @param modified when the file was last modified, which is all that is known about the age of its data
     * @throws IOException if the file is damaged
     */
    public static SavedState read(Disk disk, String file, Instant modified) throws IOException {
        BackupFile.verify(disk, file);
        try (InputStream in = new BufferedInputStream(disk.open(file))) {
            String group = BackupFile.readGroup(in);
            InputStream state = StreamFraming.from(in);
            Optional<GroupSnapshot.Head> head = readHead(state);
            if (head.isEmpty()) {
                return BackupFile.read(disk, file);
            }
            StreamFraming.skip(state);
            List<UndeliveredTail.Entry> tail = new ArrayList<>();
            for (byte[] part = next(in); part.length > 0; part = next(in)) {
                tail.add(TailCodec.read(ByteReader.of(part)));
            }
            String omitted = file.matches(".*\\.partial(\\.\\d+)?\\.backup") ? "the state of some models" : "";
            SavedState.Source snapshot = use -> {
                try (InputStream again = new BufferedInputStream(disk.open(file))) {
                    BackupFile.readGroup(again);
                    use.read(StreamFraming.from(again));
                }
            };
            BackupLabel label = new BackupLabel(modified, true, omitted);
            return new SavedState(group, Optional.of(label), snapshot, head.get(), tail, List.of(), Long.MAX_VALUE);
        }
    }

    /** In format 2, the group's name is followed by a label, which is not a snapshot. */
    private static Optional<GroupSnapshot.Head> readHead(InputStream state) {
        try {
            return Optional.of(GroupSnapshot.readHead(state));
        } catch (IOException isLabel) {
            return Optional.empty();
        }
    }

    private static byte[] next(InputStream in) throws IOException {
        return StreamFraming.from(in).readAllBytes();
    }
}
