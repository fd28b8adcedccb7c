package org.consort.host.durable.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.VoterId;
import org.consort.host.base.runtime.Disk;

/**
 * The node and the group that a log belongs to, as recorded in a file next to the log. The file detects a log that was
 * copied to another node, whose votes would count twice, so that acknowledged entries could be overwritten.
 *
 * @param group the name of the group
 * @param voter the node's name, and the disk identity that is assigned to an empty disk
 */
public record LogOwner(String group, VoterId voter) {

    private static final String FILE = "owner";
    private static final String UNFINISHED = "owner.unfinished";
    private static final int LIMIT_BYTES = 1 << 12;
    private static final Pattern CONTENT = Pattern.compile("node = (.*)\\ngroup = (.*)\\ndisk = ([0-9a-f]{1,16})\\n");

    /** Returns true if the file that names the owner certainly does not exist. */
    public static boolean isMissing(Disk disk) {
        return disk.isMissing(FILE);
    }

    /** Reads the owner of a log. Throws {@link CorruptLogException} if its file is damaged. */
    public static LogOwner read(Disk disk) throws IOException {
        Matcher content;
        try (InputStream in = disk.open(FILE)) {
            content = CONTENT.matcher(new String(in.readNBytes(LIMIT_BYTES), StandardCharsets.UTF_8));
        }
        if (!content.matches()) {
            throw new CorruptLogException(disk, FILE, 0, "it does not name the node, the group and the disk");
        }
        try {
            return new LogOwner(
                    content.group(2), new VoterId(content.group(1), Long.parseUnsignedLong(content.group(3), 16)));
        } catch (IllegalArgumentException e) {
            throw new CorruptLogException(disk, FILE, 0, String.valueOf(e.getMessage()));
        }
    }

    /**
     * Checks that the disk belongs to this owner, or has no owner yet. If the disk has another owner but no log, that
     * owner's file is deleted.
     *
     * @return the identity of the disk, if it has one
     * @throws CorruptLogException if the disk has a log that belongs to another owner
     */
    public OptionalLong check(Disk disk) throws IOException {
        if (!disk.names().contains(FILE)) {
            return OptionalLong.empty();
        }
        LogOwner found = read(disk);
        if (!found.text().equals(text()) && LogFiles.hasNoLog(disk)) {
            // A refused change to a durable stack leaves the file behind. It must not prevent renaming the node or the
            // group while the group runs in memory.
            LogFiles.dropFirstLog(disk);
            disk.delete(FILE);
            return OptionalLong.empty();
        } else if (!found.text().equals(text())) {
            throw new CorruptLogException("the log in " + disk.where() + " belongs to "
                    + found.text().strip().replace("\n", ", ")
                    + ", and this is " + text().strip().replace("\n", ", ")
                    + ". If this node was renamed, restore its old name. A log must not be copied to another"
                    + " node: if it was, move the directory away, and this node gets the group's state from the"
                    + " other members");
        }
        return OptionalLong.of(found.voter().disk());
    }

    /**
     * Marks the disk as this owner's, unless it is marked already. Must be done before anything is written to the log.
     */
    public void claim(Disk disk) throws IOException {
        if (check(disk).isPresent()) {
            return;
        }
        disk.delete(UNFINISHED);
        try (Disk.Appender file = disk.create(UNFINISHED)) {
            String content = text() + "disk = " + Long.toHexString(voter.disk()) + "\n";
            file.write(ByteBuffer.wrap(content.getBytes(StandardCharsets.UTF_8)));
            file.force();
        }
        disk.rename(UNFINISHED, FILE);
        disk.forceNames();
    }

    private String text() {
        return "node = " + voter.name() + "\ngroup = " + group + "\n";
    }
}
