package org.consort.host.durable.backup;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * When a backup was taken, and whether it is partial.
 *
 * @param time by the clock of the machine that wrote the backup. It is stored in milliseconds
 * @param isExport whether the backup was made from a log, whose last entry may be much older than this time
 * @param omitted what a partial backup lacks, as a phrase for operators; empty if the backup is complete
 */
public record BackupLabel(Instant time, boolean isExport, String omitted) {

    /** The label of a backup of a running group. */
    public BackupLabel(Instant time, String omitted) {
        this(time, false, omitted);
    }

    /** Whether a group that is restored from the backup lacks a part of the state. */
    public boolean isPartial() {
        return !omitted.isEmpty();
    }

    /** The label of a copy that lacks this too. */
    BackupLabel lacking(String more) {
        return new BackupLabel(time, isExport, isPartial() ? omitted + ", and " + more : more);
    }

    /** Completes the sentence "The backup was", for operators. */
    public String describe() {
        Instant seconds = time.truncatedTo(ChronoUnit.SECONDS);
        String partial = "partial: it lacks " + omitted;
        return isExport
                ? "exported at " + seconds + " from a log, whose data may be older"
                        + (isPartial() ? ", and " + partial : "")
                : "taken at " + seconds + ", and " + (isPartial() ? partial : "complete");
    }

    ByteWriter write(ByteWriter out) {
        return out.putLong(time.toEpochMilli()).putFlag(isExport).putText(omitted);
    }

    static BackupLabel read(ByteReader in) {
        BackupLabel label = new BackupLabel(Instant.ofEpochMilli(in.getLong()), in.getFlag(), in.getText());
        in.check(label.omitted.chars().noneMatch(Character::isISOControl), "a control character in the label");
        in.atEnd();
        return label;
    }
}
