package org.consort.host.durable.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.host.durable.storage.CorruptLogException;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.log.Lineage;
import org.consort.host.retained.LocalSnapshot;
import org.consort.host.retained.RetainedState;
import org.consort.host.retained.SavedCopy;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.slf4j.Logger;

/** Finds the states that {@link StateSaver} has saved in earlier processes, and passes them to the retained state. */
public final class StateLoader {
    private static final Logger LOG = PlainTextLogger.of(StateLoader.class);

    private final GroupContext groupContext;
    private final List<Found> found = new ArrayList<>();

    private StateLoader(GroupContext groupContext) {
        this.groupContext = groupContext;
    }

    /**
     * Verifies the saved states on the group's disk. Blocks.
     *
     * @throws CorruptLogException if one of them can't be read
     */
    public static StateLoader read(GroupContext groupContext) throws IOException {
        StateLoader loader = new StateLoader(groupContext);
        for (SavedFiles files : SavedFiles.list(groupContext.disk())) {
            try {
                loader.found.add(loader.new Found(files));
            } catch (IOException e) {
                throw new CorruptLogException("the saved state " + files.where() + " can't be read: " + e.getMessage()
                        + ". To start without it, move the files saved-* away. The node then gets the state from"
                        + " another node, if one has it");
            }
        }
        return loader;
    }

    /**
     * Lets the node retain the newest state, if that has never been used. Any other state goes to a rescue file. Must
     * be called on the group's thread, before the node has been a member. Like a group that is bootstrapped, the group
     * continues on the configured stack, so that an edit between a stop and a start takes effect. ADR 55 has an
     * exception.
     */
    public void passTo(RetainedState retained) {
        for (Found each : found) {
            boolean isNewest = each == found.get(found.size() - 1);
            Optional<ByteReader> notes = each.notes.filter(any -> isNewest);
            SavedCopy saved = new SavedCopy(
                    notes.map(ByteReader::getText).orElse(""),
                    each.state.head(),
                    groupContext.status().stack(),
                    notes.map(SavedCopy.Parting::read).orElse(SavedCopy.Parting.UNKNOWN),
                    notes.map(ByteReader::getLong).orElse(Lineage.UNKNOWN),
                    each.state.label().orElseThrow().time().toEpochMilli(),
                    each);
            Optional<byte[]> ofRetained = notes.map(in -> in.getBytes(Integer.MAX_VALUE));
            retained.found(LocalSnapshot.ofFiles(saved, notes, groupContext), ofRetained);
        }
    }

    /** One saved state on the disk. */
    private final class Found implements SavedCopy.Files {
        private final SavedFiles files;
        private final SavedState state;
        private final Optional<ByteReader> notes;

        Found(SavedFiles files) throws IOException {
            this.files = files;
            this.state = files.readState();
            this.notes = files.readNotes(groupContext.status().self().name()).map(ByteReader::of);
        }

        @Override
        public void read(SavedCopy.Reader reader) throws IOException {
            state.snapshot().read(in -> {
                reader.read(in);
                return true;
            });
        }

        @Override
        public void mark(boolean isUsed) throws IOException {
            files.mark(isUsed);
        }

        @Override
        public void delete() {
            try {
                files.delete();
            } catch (IOException e) {
                LOG.warn("CONSORT-H122 {} is no longer needed, but can't be deleted: {}", files.where(), e.toString());
            }
        }
    }
}
