package org.consort.host.durable.storage;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.consort.host.base.runtime.Disk;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.protocol.Block;
import org.slf4j.Logger;

/**
 * Saves the entries that a leader overwrites in this node's log, like MongoDB's rollback files. Such entries were never
 * acknowledged unless another voter's disk has lost data, which this node can't rule out. A file has a line for each
 * entry, followed by its payload and a line break.
 *
 * <p>A file is named {@code *.pending} until the node has decided whether an operator has to review it. A crash before
 * that decision therefore can't lose the warning.
 */
public final class OverwrittenEntries {
    static final int FILE_LIMIT = 100;

    private static final Logger LOG = PlainTextLogger.of(OverwrittenEntries.class);
    private static final String PREFIX = "overwritten-";
    private static final String REVIEW = ".review";
    private static final String PENDING = ".pending";
    private static final int DIGITS = 9;

    private record Unsaved(Block block, long firstIndex, EntryFormatter formatter, boolean needsDecision) {}

    private final Queue<Unsaved> unsaved = new ConcurrentLinkedQueue<>();

    /**
     * The names of the pending files that this incarnation has saved or taken over, without their suffix. Used only on
     * the storage executor.
     */
    private final Queue<String> undecided = new ArrayDeque<>();

    /**
     * Copies an atomic block, to be saved before anything more is written to the log. Must be called on the group's
     * thread.
     *
     * @param needsDecision whether {@link #markForReview} or {@link #dismiss} will follow
     */
    public void add(Block block, long firstIndex, EntryFormatter formatter, boolean needsDecision) {
        unsaved.add(new Unsaved(block.copy(), firstIndex, formatter, needsDecision));
    }

    /**
     * Writes the queued blocks to a new file, and deletes the oldest files if there are too many. After a failure, the
     * next call writes the blocks again. Must be called on the storage executor.
     */
    void save(Disk disk) throws IOException {
        if (unsaved.isEmpty()) {
            return;
        }
        List<Unsaved> blocks = List.copyOf(unsaved);
        List<String> all = disk.names().stream()
                .filter(name -> name.matches(PREFIX + "[0-9]{9}(\\" + REVIEW + "|\\" + PENDING + ")?"))
                .toList();
        List<String> files = all.stream().filter(name -> !name.contains(".")).toList();
        long last = all.isEmpty()
                ? 0
                : Long.parseLong(all.get(all.size() - 1).substring(PREFIX.length(), PREFIX.length() + DIGITS));
        boolean isPending = blocks.stream().anyMatch(Unsaved::needsDecision);
        String base = PREFIX + String.valueOf(1_000_000_001 + last).substring(1);
        String name = isPending ? base + PENDING : base;
        try (Disk.Appender file = disk.create(name)) {
            for (Unsaved each : blocks) {
                file.write(format(each));
            }
            file.force();
            disk.forceNames();
        } catch (IOException e) {
            disk.delete(name);
            throw e;
        }
        blocks.forEach(saved -> unsaved.remove());
        if (isPending) {
            undecided.add(base);
        }
        LOG.info(
                "log=overwritten dir={} file={} index={}",
                disk.where(),
                base,
                blocks.get(0).firstIndex());
        for (int i = 0; i <= files.size() - FILE_LIMIT; i++) {
            disk.delete(files.get(i));
        }
    }

    /**
     * Marks the files that were saved since the last decision for review, so that they are kept until an operator
     * removes them. After a failure, the next call continues. Must be called on the storage executor.
     */
    public void markForReview(Disk disk) throws IOException {
        decide(disk, REVIEW);
    }

    /**
     * Marks the files that were saved since the last decision as needing no review, because their entries can't have
     * been acknowledged. Must be called on the storage executor.
     */
    public void dismiss(Disk disk) throws IOException {
        decide(disk, "");
    }

    private void decide(Disk disk, String suffix) throws IOException {
        save(disk);
        while (!undecided.isEmpty()) {
            if (!disk.isMissing(undecided.element() + PENDING)) {
                disk.rename(undecided.element() + PENDING, undecided.element() + suffix);
            }
            undecided.remove();
        }
        disk.forceNames();
    }

    /**
     * Moves the names of the files that wait for a decision to the given queue. Must be called on the storage executor.
     */
    public void handOver(Queue<String> files) {
        files.addAll(undecided);
        undecided.clear();
    }

    /**
     * Takes the names that the previous incarnation has {@linkplain #handOver handed over}. Must be called on the
     * storage executor.
     */
    public void takeOver(Queue<String> files) {
        undecided.addAll(files);
        files.clear();
    }

    /**
     * Marks the files that an earlier incarnation has left pending, and has not handed over, for review. Must be called
     * on the storage executor.
     *
     * @return true if there were any such files
     */
    public boolean markAbandoned(Disk disk) throws IOException {
        List<String> abandoned = disk.names().stream()
                .filter(name -> name.startsWith(PREFIX) && name.endsWith(PENDING))
                .map(name -> name.substring(0, name.length() - PENDING.length()))
                .filter(base -> !undecided.contains(base))
                .toList();
        for (String base : abandoned) {
            disk.rename(base + PENDING, base + REVIEW);
        }
        return !abandoned.isEmpty();
    }

    /** Returns the sorted names of the files that an operator has to review. */
    public static List<String> toReview(Disk disk) throws IOException {
        return disk.names().stream()
                .filter(name -> name.startsWith(PREFIX) && name.endsWith(REVIEW))
                .toList();
    }

    private static ByteBuffer format(Unsaved entries) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        entries.formatter().format(entries.block(), entries.firstIndex(), (line, payload) -> {
            byte[] bytes = new byte[payload.remaining()];
            payload.get(bytes);
            out.writeBytes((line + "\n").getBytes(StandardCharsets.UTF_8));
            out.writeBytes(bytes);
            out.write('\n');
        });
        return ByteBuffer.wrap(out.toByteArray());
    }
}
