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
     * Verifies and reads a file.
     *
     * @throws IOException if the file is damaged, or has another format
     */
    public static SavedState read(Disk disk, String file) throws IOException {
        BackupFile.verify(disk, file);
        try (InputStream in = new BufferedInputStream(disk.open(file))) {
            String group = BackupFile.readGroup(in);
            InputStream state = StreamFraming.from(in);
            GroupSnapshot.Head head = readHead(file, state);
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
            BackupLabel label = new BackupLabel(Instant.now(), true, omitted);
            return new SavedState(group, Optional.of(label), snapshot, head, tail, List.of(), Long.MAX_VALUE);
        }
    }

    private static GroupSnapshot.Head readHead(String file, InputStream state) throws IOException {
        try {
            return GroupSnapshot.readHead(state);
        } catch (IOException e) {
            throw new IOException(file + " does not have format 1, so it needs no migration: restore it as it is", e);
        }
    }

    private static byte[] next(InputStream in) throws IOException {
        return StreamFraming.from(in).readAllBytes();
    }
}
