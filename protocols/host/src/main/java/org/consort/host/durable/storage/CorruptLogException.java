package org.consort.host.durable.storage;

import java.io.IOException;
import org.consort.host.base.runtime.Disk;

/** Stable data on disk is missing or has changed, so this node must not continue from it. */
public final class CorruptLogException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Says what is wrong, and what to do. */
    CorruptLogException(String message) {
        super(message);
    }

    /** Says which file, where in it, what is wrong, and what to do. */
    CorruptLogException(Disk disk, String file, long offset, String what) {
        this(disk, file + " is damaged at byte " + offset + ": " + what);
    }

    /** Says what is wrong, and what to do. */
    public CorruptLogException(Disk disk, String what) {
        super(disk.where() + ": " + what
                + ". This node does not continue from this log, because it may have acknowledged the lost"
                + " entries. If other members have intact logs: start them, wait until their group is active,"
                + " and only then move this directory away; the node joins them and gets their state, and"
                + " 'consort voters replace NODE' gives it its vote back. If not,"
                + " restore the group from a backup; see docs/operations/backup.md");
    }
}
