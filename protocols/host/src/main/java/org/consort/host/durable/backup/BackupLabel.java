package org.consort.host.durable.backup;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The metadata of a backup: when it was taken, and whether it is partial.
 *
 * @param time when the backup was written, by the clock of the machine that wrote it. It is stored in milliseconds
 * @param isExport whether the backup was made from a log or another file, whose data may be much older than this time
 * @param omitted what a partial backup lacks, as a phrase for operators; empty if the backup is complete
 */
public record BackupLabel(Instant time, boolean isExport, String omitted) {

    /** Creates the label for a backup of a running group. */
    public BackupLabel(Instant time, String omitted) {
        this(time, false, omitted);
    }

    /** Creates the label for a state that a node has given up, and that may lack some models. */
    static BackupLabel lackingModels(Instant time, List<String> models) {
        return new BackupLabel(
                time, models.isEmpty() ? "" : "the state, or the latest entries, of the models " + models);
    }

    /** Returns true if a group that is restored from the backup would lack a part of the state. */
    public boolean isPartial() {
        return !omitted.isEmpty();
    }

    /** Returns the label for a copy of the backup that additionally lacks the given content. */
    public BackupLabel lacking(String more) {
        return new BackupLabel(time, isExport, isPartial() ? omitted + ", and " + more : more);
    }

    /** Returns a description for operators, which completes the sentence "The backup was ...". */
    public String describe() {
        Instant seconds = time.truncatedTo(ChronoUnit.SECONDS);
        String partial = "partial: it lacks " + omitted;
        return isExport
                ? "exported at " + seconds + ", but its data may be older"
                        + (isPartial() ? ", and it is " + partial : "")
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
