package org.consort.host.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.consort.host.runtime.Disk;

/**
 * The node and the group that a log belongs to, in a file beside it. If a log is copied to another node, its votes would count twice, and what
 * was acknowledged could be overwritten.
 *
 * @param group name of the group
 * @param node name of the node
 */
public record LogOwner(String group, String node) {

    private static final String FILE = "owner";
    private static final String UNFINISHED = "owner.unfinished";
    private static final int LIMIT_BYTES = 1 << 12;

    /**
     * Checks that what is on this disk belongs to this owner, or to nobody yet.
     *
     * @throws CorruptLogException if it belongs to another one
     */
    public void check(Disk disk) throws IOException {
        if (!disk.names().contains(FILE)) {
            return;
        }
        String written;
        try (InputStream in = disk.open(FILE)) {
            written = new String(in.readNBytes(LIMIT_BYTES), StandardCharsets.UTF_8);
        }
        if (!written.equals(text())) {
            throw new CorruptLogException("the log in " + disk.where() + " belongs to "
                    + written.strip().replace("\n", ", ")
                    + ", and this is " + text().strip().replace("\n", ", ")
                    + ". If this node was renamed, restore its old name. A log must not be copied to another"
                    + " node: if it was, move the directory away, and this node gets the group's state from the"
                    + " other members");
        }
    }

    /** Marks the disk as this owner's, unless it is marked already. Must be done before anything is written to the log. */
    public void claim(Disk disk) throws IOException {
        check(disk);
        if (disk.names().contains(FILE)) {
            return;
        }
        disk.delete(UNFINISHED);
        try (Disk.Appender file = disk.create(UNFINISHED)) {
            file.write(ByteBuffer.wrap(text().getBytes(StandardCharsets.UTF_8)));
            file.force();
        }
        disk.rename(UNFINISHED, FILE);
        disk.forceNames();
    }

    private String text() {
        return "node = " + node + "\ngroup = " + group + "\n";
    }
}
