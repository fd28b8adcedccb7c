package org.consort.host.durable.backup;

import java.io.IOException;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.Member;
import org.consort.View;
import org.consort.host.base.wire.Entries;
import org.consort.host.durable.storage.EntryFormatter;
import org.consort.host.durable.storage.SnapshotFile;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.UndeliveredTail;

/**
 * A group's state as it was read from a backup or a log: a snapshot, and the entries after it. It contains none of the
 * protocol's own records. The entries are not applied, so a backup can be made from a log without any model.
 *
 * @param group the group's name
 * @param label the label of a backup; empty for a log
 * @param snapshot the snapshot, in the format of {@link GroupSnapshot}; its checksum has been verified
 * @param head the host's part of the snapshot
 * @param tail the atomic blocks and views after the snapshot
 * @param epochEnds the last index of each epoch that ends after the snapshot, in order
 * @param committedIndex the last index that is known to be committed; later entries may or may not have been committed
 */
public record SavedState(
        String group,
        Optional<BackupLabel> label,
        Source snapshot,
        GroupSnapshot.Head head,
        List<UndeliveredTail.Entry> tail,
        List<Long> epochEnds,
        long committedIndex) {

    /** Receives the blocks of log entries that follow the saved snapshot. */
    interface BlockConsumer {
        void accept(Block block, long firstIndex, long epoch);
    }

    /** A source of bytes that can be read several times. */
    public interface Source {
        /** Passes a stream of the bytes, from their beginning, to the given function. */
        void read(SnapshotFile.Use<?> use) throws IOException;
    }

    /** Returns the log index of the last saved entry, including the entries that follow the snapshot. */
    public long lastIndex() {
        return head.lastIndex()
                + tail.stream().mapToLong(UndeliveredTail.Entry::indexes).sum();
    }

    /**
     * Returns this state truncated after the entry with the given index.
     *
     * @throws IllegalArgumentException if the index is before the snapshot, or after the last entry
     */
    public SavedState until(long index) {
        if (index < head.lastIndex() || index > lastIndex()) {
            throw new IllegalArgumentException(
                    "index " + index + " is not available: choose one from " + head.lastIndex() + " to " + lastIndex());
        }
        List<UndeliveredTail.Entry> kept = new ArrayList<>();
        long left = index - head.lastIndex();
        for (UndeliveredTail.Entry entry : tail) {
            if (entry.indexes() <= left) {
                kept.add(entry);
            } else if (left > 0 && entry instanceof UndeliveredTail.Ordered ordered) {
                kept.add(new UndeliveredTail.Ordered(prefix(ordered.block(), (int) left)));
            }
            left -= entry.indexes();
        }
        Optional<BackupLabel> cut =
                label.map(whole -> index < lastIndex() ? whole.lacking("the entries after index " + index) : whole);
        return new SavedState(group, cut, snapshot, head, kept, epochEnds, committedIndex);
    }

    private static Block prefix(Block block, int entries) {
        int length = 0;
        for (int i = 0; i < entries; i++) {
            length += Entries.HEADER + Entries.length(block.slab().bytes(), block.offset() + length);
        }
        return new Block(block.origin(), block.level(), entries, block.slab(), block.offset(), length);
    }

    /** Passes the tail to the consumers in log order: each block with its first index and its epoch, and each view. */
    void replay(BlockConsumer blocks, Consumer<View> views) {
        long index = head.lastIndex() + 1;
        int endedEpochs = 0;
        for (UndeliveredTail.Entry entry : tail) {
            while (endedEpochs < epochEnds.size() && epochEnds.get(endedEpochs) < index) {
                endedEpochs++;
            }
            if (entry instanceof UndeliveredTail.Ordered ordered) {
                blocks.accept(ordered.block(), index, head.epoch() + endedEpochs);
            } else if (entry instanceof UndeliveredTail.Entered entered) {
                views.accept(entered.view());
            }
            index += entry.indexes();
        }
    }

    /** Prints one line for each model in the snapshot and for each later entry. Each line begins with the log index. */
    public void dump(Consumer<String> lines) throws IOException {
        EntryFormatter formatter = new EntryFormatter();
        snapshot.read(in -> GroupSnapshot.read(in, (model, part) -> {
            formatter.addModel(model);
            lines.accept(head.lastIndex() + " snapshot of=" + model + " bytes="
                    + part.transferTo(OutputStream.nullOutputStream()));
        }));
        formatter.addSenders(head.view());
        replay((block, first, epoch) -> formatter.format(block, first, (line, payload) -> lines.accept(line)), view -> {
            formatter.addSenders(view);
            lines.accept(view.index() + " view members="
                    + view.members().stream().map(Member::name).toList());
        });
    }
}
