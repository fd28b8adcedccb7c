package org.consort.scheduler.node;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.Member;
import org.consort.database.Row;
import org.consort.scheduler.Job;
import org.consort.scheduler.checkpoint.ArchiveId;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * The group's record of a job's archives.
 *
 * @param committed at most two archives, newest first: the job's input, its last checkpoints, or its result
 * @param sequence the lowest sequence number with which a checkpoint can still be committed
 * @param token the token of the attempt that has written the note
 * @param note which checkpoint that attempt has resumed from, and what prevents it from saving checkpoints
 */
record CheckpointRow(List<Manifest> committed, long sequence, long token, String note) {

    static final CheckpointRow EMPTY = new CheckpointRow(List.of(), 0, 0, "");

    private static final int FORMAT = 2;
    private static final int KEPT = 2;
    private static final int MAX_NOTE_LENGTH = 1000;

    /**
     * Describes an archive.
     *
     * @param holders the nodes that have the archive on disk. They are identified by name, because a disk outlives an
     *     incarnation
     */
    record Manifest(
            ArchiveId archive,
            Job.Archive.Kind kind,
            String name,
            int attempt,
            long bytes,
            Instant written,
            List<String> holders) {

        /** Decodes a manifest. Throws {@link MalformedException} if it is invalid. */
        static Manifest read(ByteReader in) {
            return new Manifest(
                    ArchiveId.read(in),
                    in.getEnum(Job.Archive.Kind.values()),
                    in.getText(),
                    in.getInt(),
                    in.getCounter(),
                    Instant.ofEpochMilli(in.getLong()),
                    in.getList(Short.MAX_VALUE, ByteReader::getText));
        }

        void write(ByteWriter out) {
            out.putText(archive.fileName())
                    .putByte(kind.ordinal())
                    .putText(name)
                    .putInt(attempt)
                    .putLong(bytes)
                    .putLong(written.toEpochMilli())
                    .putList(holders, ByteWriter::putText);
        }

        Manifest heldBy(Stream<String> names) {
            return new Manifest(
                    archive,
                    kind,
                    name,
                    attempt,
                    bytes,
                    written,
                    names.distinct().sorted().toList());
        }

        List<Member> holdersAmong(List<Member> members) {
            return members.stream()
                    .filter(member -> holders.contains(member.name()))
                    .toList();
        }
    }

    /**
     * Returns a row with a new archive and one earlier checkpoint, preferably the newest that a current member holds.
     * Adding the same archive again has no effect.
     */
    CheckpointRow with(Manifest newest, List<Member> members) {
        if (newest.archive().sequence() < sequence) {
            return this;
        }
        Stream<Manifest> older = Stream.concat(available(members).stream(), committed.stream())
                .filter(each -> each.kind() == Job.Archive.Kind.CHECKPOINT);
        return new CheckpointRow(
                Stream.concat(Stream.of(newest), older).limit(KEPT).toList(),
                newest.archive().sequence() + 1,
                token,
                note);
    }

    /** Returns a row that keeps only the result, because a job that has succeeded needs no checkpoints. */
    CheckpointRow onlyResult() {
        return new CheckpointRow(
                committed.stream()
                        .filter(each -> each.kind() == Job.Archive.Kind.RESULT)
                        .toList(),
                sequence,
                token,
                note);
    }

    /**
     * Returns a row with a new note, in which checkpoints with a sequence number below {@code leastSequence} can no
     * longer be committed.
     */
    CheckpointRow noted(long by, long leastSequence, String text) {
        return new CheckpointRow(
                committed,
                Math.max(sequence, leastSequence),
                by,
                text.substring(0, Math.min(text.length(), MAX_NOTE_LENGTH)));
    }

    CheckpointRow withHolders(ArchiveId archive, UnaryOperator<Stream<String>> change) {
        List<Manifest> changed = committed.stream()
                .map(each -> each.archive().equals(archive) ? each.heldBy(change.apply(each.holders().stream())) : each)
                .toList();
        return new CheckpointRow(changed, sequence, token, note);
    }

    /** Returns the archives that at least one of the given members holds, newest first. */
    private List<Manifest> available(List<Member> members) {
        return committed.stream()
                .filter(each -> !each.holdersAmong(members).isEmpty())
                .toList();
    }

    /**
     * Returns the archive from which an attempt with this number restores the job's directory. Returns empty if the job
     * has no archive, or must wait for a member that holds one.
     */
    Optional<Manifest> source(List<Member> members, int attempt) {
        return available(members).stream().filter(acceptable(attempt)::contains).findFirst();
    }

    /**
     * Returns the archives from which an attempt with this number may resume. If the newest archive has the same
     * attempt number, the job was interrupted by a planned stop and its member is expected to return, so the job must
     * not fall back to an earlier checkpoint.
     */
    private List<Manifest> acceptable(int attempt) {
        return committed.stream()
                .limit(1)
                .filter(newest ->
                        newest.attempt() == attempt && !newest.holders().isEmpty())
                .findFirst()
                .map(List::of)
                .orElse(committed);
    }

    /**
     * Returns the reason why the job cannot start, if it has an input or checkpoints but no available {@link #source}.
     */
    Optional<String> obstacle(List<Member> members, int attempt) {
        if (committed.isEmpty() || source(members, attempt).isPresent()) {
            return Optional.empty();
        }
        String holders = acceptable(attempt).stream()
                .flatMap(each -> each.holders().stream())
                .distinct()
                .collect(Collectors.joining(" or "));
        if (holders.isEmpty()) {
            return Optional.of(
                    "all copies of its files are lost or damaged: to start over, cancel it and submit a new job");
        }
        return Optional.of("waits for a member that has its files: start " + holders
                + (available(members).isEmpty()
                        ? ""
                        : ", or fetch the checkpoint before and submit that as a new job"));
    }

    byte[] write() {
        return new ByteWriter()
                .putByte(FORMAT)
                .putList(committed, (out, each) -> each.write(out))
                .putLong(sequence)
                .putLong(token)
                .putText(note)
                .toBytes();
    }

    /** Decodes a row. Throws {@link MalformedException} if the row is invalid. */
    static CheckpointRow read(Row row) {
        ByteReader in = ByteReader.of(row.value());
        in.check(in.getByte() == FORMAT, "an unknown format");
        List<Manifest> committed = in.getList(KEPT, Manifest::read);
        return new CheckpointRow(committed, in.getCounter(), in.getLong(), in.getText());
    }
}
