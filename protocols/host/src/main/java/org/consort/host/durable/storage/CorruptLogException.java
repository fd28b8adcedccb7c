package org.consort.host.durable.storage;

import java.io.IOException;
import org.consort.host.base.runtime.Disk;

/**
 * Thrown if data that was stable on disk is missing or has changed, so that this node must not continue from its log.
 */
public final class CorruptLogException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception with a message that already describes the problem and what to do about it. */
    public CorruptLogException(String message) {
        super(message);
    }

    /**
     * Creates an exception whose message names the damaged file and the offset, describes the problem, and advises the
     * operator.
     */
    CorruptLogException(Disk disk, String file, long offset, String what) {
        this(disk, file + " is damaged at byte " + offset + ": " + what);
    }

    /** Creates an exception whose message describes the problem, and advises the operator. */
    public CorruptLogException(Disk disk, String what) {
        super(disk.where() + ": " + what
                + ". This node does not continue from this log, because it may have acknowledged the lost"
                + " entries. If other members have intact logs: start them, wait until their group is active,"
                + " and only then move this directory away; the node joins them and gets their state, and"
                + " 'consort voters replace NODE' gives it its vote back. If not,"
                + " restore the group from a backup; see docs/operations/backup.md");
    }
}
