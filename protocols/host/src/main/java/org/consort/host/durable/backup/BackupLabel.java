package org.consort.host.durable.backup;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * When a backup was taken, and whether it is partial.
 *
 * @param time by the clock of the machine that wrote the backup. It is stored in milliseconds
 * @param omitted what a partial backup lacks, as a phrase for operators; empty if the backup is complete
 */
public record BackupLabel(Instant time, String omitted) {

    /** Whether a group that is restored from the backup lacks a part of the state. */
    public boolean isPartial() {
        return !omitted.isEmpty();
    }

    /** Both facts, for operators. */
    public String describe() {
        return "taken at " + time.truncatedTo(ChronoUnit.SECONDS) + ", and "
                + (isPartial() ? "partial: it lacks " + omitted : "complete");
    }

    ByteWriter write(ByteWriter out) {
        return out.putLong(time.toEpochMilli()).putText(omitted);
    }

    static BackupLabel read(ByteReader in) {
        BackupLabel label = new BackupLabel(Instant.ofEpochMilli(in.getLong()), in.getText());
        in.check(label.omitted.chars().noneMatch(Character::isISOControl), "a control character in the label");
        in.atEnd();
        return label;
    }
}
