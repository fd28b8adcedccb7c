package org.consort.host.durable.backup;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.host.base.runtime.Disk;
import org.consort.host.durable.storage.FileFormat;
import org.consort.host.durable.storage.SnapshotFile;
import org.consort.host.kernel.log.Lineage;
import org.consort.host.retained.SavedCopy;
import org.consort.internal.Digests;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The two files in which a node that stops saves the state of a group in memory. {@code saved-ID.backup} is a
 * {@link BackupFile}. {@code saved-ID.notes} has what the node needs to continue the group with that state: a line that
 * identifies the format, the SHA-256 of the notes, and the notes. It is written last, and renamed to
 * {@code saved-ID.used} before the state is used, so a state without notes may be outdated. All methods block.
 *
 * @param name the name of both files without its suffix
 */
public record SavedFiles(Disk disk, String name) {
    private static final String PREFIX = "saved-";
    private static final String STATE = ".backup";
    private static final String NOTES = ".notes";
    private static final String USED = ".used";
    private static final String UNFINISHED = ".part";
    private static final FileFormat FORMAT = new FileFormat("Consort saved state 2\n");
    private static final FileFormat FORMAT_1 = new FileFormat("Consort saved state 1\n");

    /** Refers to the files that the member with this incarnation number writes. */
    static SavedFiles of(Disk disk, long incarnation) {
        return new SavedFiles(disk, PREFIX + HexFormat.of().toHexDigits(incarnation));
    }

    /** Returns the saved states on the disk, oldest first, and deletes the files that a killed process has begun. */
    public static List<SavedFiles> list(Disk disk) throws IOException {
        List<String> names =
                disk.names().stream().filter(file -> file.startsWith(PREFIX)).toList();
        for (String file : names) {
            if (file.endsWith(UNFINISHED)) {
                disk.delete(file);
            }
        }
        return names.stream()
                .filter(file -> file.endsWith(STATE))
                .map(file -> new SavedFiles(disk, file.substring(0, file.length() - STATE.length())))
                .toList();
    }

    /** Returns true if a folder has a saved state. Unlike {@link #list}, it works while a node uses the folder. */
    public static boolean existIn(Path folder) {
        return Stream.ofNullable(folder.toFile().list())
                .flatMap(Stream::of)
                .anyMatch(file -> file.startsWith(PREFIX) && file.endsWith(STATE));
    }

    /** Deletes all saved states on the disk, and returns true if there was one. */
    public static boolean deleteAll(Disk disk) throws IOException {
        List<SavedFiles> all = list(disk);
        for (SavedFiles each : all) {
            each.delete();
        }
        return !all.isEmpty();
    }

    /** Returns the location of the state, for messages to the operator. */
    String where() {
        return disk.where() + "/" + name + STATE;
    }

    void writeState(String group, BackupLabel label, SnapshotFile.Content snapshot) throws IOException {
        write(STATE, out -> BackupFile.write(group, label, snapshot, out));
    }

    void writeNotes(byte[] notes) throws IOException {
        write(NOTES, out -> {
            out.write(FORMAT.bytes());
            out.write(Digests.sha256().digest(notes));
            out.write(notes);
        });
    }

    /** Writes a file, which gets its name only when it is completely stable. */
    private void write(String suffix, SnapshotFile.Content content) throws IOException {
        String draft = name + UNFINISHED;
        try {
            try (Disk.Appender file = disk.create(draft)) {
                content.writeTo(stream(file));
                file.force();
            }
            disk.rename(draft, name + suffix);
            disk.forceNames();
        } finally {
            disk.delete(draft);
        }
    }

    private static OutputStream stream(Disk.Appender file) {
        return new OutputStream() {
            @Override
            public void write(int value) throws IOException {
                write(new byte[] {(byte) value}, 0, 1);
            }

            @Override
            public void write(byte[] bytes, int offset, int length) throws IOException {
                file.write(ByteBuffer.wrap(bytes, offset, length));
            }
        };
    }

    SavedState readState() throws IOException {
        return BackupFile.read(disk, name + STATE);
    }

    /**
     * Reads the notes, or returns empty if the state was used, or if its process was killed before it wrote them.
     *
     * @param self the name of this node
     */
    Optional<byte[]> readNotes(String self) throws IOException {
        if (disk.isMissing(name + NOTES)) {
            return Optional.empty();
        }
        try (InputStream in = disk.open(name + NOTES)) {
            byte[] start = in.readNBytes(FORMAT.bytes().length);
            boolean isFormat1 = Arrays.equals(start, FORMAT_1.bytes());
            boolean hasFormat = isFormat1 || FORMAT.matches(name + NOTES, start);
            byte[] digest = in.readNBytes(Digests.sha256().getDigestLength());
            byte[] notes = in.readAllBytes();
            if (!hasFormat || !Arrays.equals(digest, Digests.sha256().digest(notes))) {
                throw new IOException(name + NOTES + " is damaged");
            }
            return Optional.of(isFormat1 ? migrate(notes, self) : notes);
        }
    }

    /** Format 1 begins with only one flag, where format 2 has the owner, the parting and the origin. */
    private static byte[] migrate(byte[] notes, String owner) {
        ByteWriter out = new ByteWriter().putText(owner);
        new SavedCopy.Parting(ByteReader.of(notes).getFlag(), List.of()).write(out);
        byte[] head = out.putLong(Lineage.UNKNOWN).toBytes();
        return ByteBuffer.allocate(head.length + notes.length - 1)
                .put(head)
                .put(notes, 1, notes.length - 1)
                .array();
    }

    /** Marks the state as used or unused. Needs no disk space. */
    void mark(boolean isUsed) throws IOException {
        String from = name + (isUsed ? NOTES : USED);
        if (!disk.isMissing(from)) {
            disk.rename(from, name + (isUsed ? USED : NOTES));
        }
        disk.forceNames();
    }

    void delete() throws IOException {
        mark(true);
        disk.delete(name + STATE);
        disk.delete(name + USED);
        disk.forceNames();
    }
}
