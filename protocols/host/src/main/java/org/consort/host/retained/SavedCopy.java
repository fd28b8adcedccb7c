package org.consort.host.retained;

import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Member;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.base.wire.ViewCodec;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.Lineage;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.Timelines;

/**
 * A copy of a group's state that an earlier process has saved when it stopped. The group may have continued without
 * that process, so the copy is used only if no node shows that it is {@linkplain #isOutdated outdated}. See
 * {@code docs/internals/adr/0074-a-planned-stop-saves-the-state.md}. Used on the group's thread.
 */
public final class SavedCopy {

    /** The files that hold a copy. The methods must be called on the transfer executor. */
    public interface Files {
        /** Passes the snapshot, in the format of {@link GroupSnapshot}, to the reader. */
        void read(Reader reader) throws IOException;

        /** Records on disk whether the copy is used. No later process continues with a used copy. */
        void mark(boolean isUsed) throws IOException;

        /** Deletes the files, because the node's state has replaced the copy, or a rescue file holds it. */
        void delete();
    }

    /** Reads a snapshot. */
    public interface Reader {
        void read(InputStream snapshot) throws IOException;
    }

    /**
     * What a member knew about the other members of its view when it ended.
     *
     * @param isHandedOver whether they had agreed to continue without it
     * @param neverEntered the names of those that had given up joining, and so have acknowledged nothing
     */
    public record Parting(boolean isHandedOver, List<String> neverEntered) {
        /** For a copy whose notes are missing. */
        public static final Parting UNKNOWN = new Parting(true, List.of());

        public static Parting read(ByteReader in) {
            return new Parting(in.getFlag(), ViewCodec.texts(in));
        }

        public void write(ByteWriter out) {
            ViewCodec.texts(out.putFlag(isHandedOver), neverEntered);
        }
    }

    private final String self;
    private final GroupSnapshot.Head head;
    private final ProtocolStack configured;
    private final Parting parting;
    private final long origin;
    private final long savedMillis;
    private final Files files;

    /** The members of the copy's view that have ended in a later view, or that had agreed to exclude this node. */
    private final Set<String> continued = new HashSet<>();

    /** True if some node has been in the group since the process that saved the copy has ended. */
    private boolean hasRunAgain;

    /** True if a member of the copy's view has shown that it still has its record of that view, or of a later one. */
    private boolean isRemembered;

    private boolean supersedesLog;

    /**
     * @param self the name of the node that has saved the copy
     * @param head the head of the snapshot
     * @param configured the stack on which this node would bootstrap the group
     * @param origin the origin of the copy's lineage, or {@link Lineage#UNKNOWN}
     * @param savedMillis when the copy was saved, by this machine's clock
     */
    public SavedCopy(
            String self,
            GroupSnapshot.Head head,
            ProtocolStack configured,
            Parting parting,
            long origin,
            long savedMillis,
            Files files) {
        this.self = self;
        this.head = head;
        this.configured = configured;
        this.parting = parting;
        this.origin = origin;
        this.savedMillis = savedMillis;
        this.files = files;
    }

    /** Returns the name of the node that has saved the copy. */
    public String owner() {
        return self;
    }

    /** Returns when the copy was saved, by this machine's clock. */
    public long savedMillis() {
        return savedMillis;
    }

    public Files files() {
        return files;
    }

    /** Returns the head of the snapshot, with the configured stack. */
    GroupSnapshot.Head head() {
        return head.withStack(configured);
    }

    /** Returns the stack that the group ran on when the copy was saved. */
    public ProtocolStack stack() {
        return head.stack();
    }

    /** Records that some node still has a log from before the group's change to memory. */
    public void noteObsoleteLog() {
        supersedesLog = true;
    }

    /** Returns true if {@link #noteObsoleteLog} was called. */
    public boolean supersedesLog() {
        return supersedesLog;
    }

    /** Records in which view a member of another node has ended. Nodes send that before they answer a join request. */
    public void noteEnded(CrashReport report) {
        String name = report.member().name();
        if (report.isOfJoiner() || name.equals(self)) {
            return;
        }
        View view = head.view();
        Optional<Member> known = view.member(name);
        if (known.isEmpty()) {
            // Only clocks can relate the views of different timelines, if the copy's view does not have the node.
            hasRunAgain |= report.timeline() == view.timeline()
                    ? report.number() > view.number()
                    : Timelines.startMillis(report.member().incarnation()) > savedMillis;
        } else if (report.member().succeeds(known.get().id())) {
            hasRunAgain = true;
        } else if (report.member().equals(known.get().id())) {
            isRemembered = true;
            if (isBeyond(report)) {
                continued.add(name);
            }
        }
    }

    private boolean isBeyond(CrashReport report) {
        View view = head.view();
        return report.epoch() > head.epoch()
                || report.number() > view.number()
                || report.number() == view.number()
                        && view.member(self)
                                .filter(own -> report.leftOut().contains(own.ordinal()))
                                .isPresent();
    }

    /**
     * Returns true if the group may have acknowledged entries that none of the remaining copies has. That depends only
     * on the members that have lost their copies, because a copy shows how far its member has got.
     *
     * @param copies the copies of the nodes that have answered, by name
     */
    public boolean isOutdated(Map<String, StateCopy> copies) {
        List<String> lost = head.view().members().stream()
                .map(Member::name)
                .filter(name -> !name.equals(self) && !parting.neverEntered().contains(name))
                .filter(name -> !isOfTimeline(copies.getOrDefault(name, StateCopy.NONE)))
                .toList();
        return hasRunAgain
                || 2 * lost.size() > head.view().size()
                || lost.stream().anyMatch(name -> parting.isHandedOver() || continued.contains(name));
    }

    private boolean isOfTimeline(StateCopy other) {
        return other.exists() && other.timeline() == head.view().timeline();
    }

    /**
     * Returns true if a running group has begun in ignorance of this copy, and so does not outdate it. It may have been
     * bootstrapped by a first seed that has lost its disk, or have continued from an older copy.
     */
    public boolean isUnknownTo(StateCopy running) {
        if (origin == Lineage.UNKNOWN || running.side().isEmpty()) {
            return false;
        } else if (running.side().get().origin() != origin) {
            return !hasRunAgain && !isRemembered;
        }
        long timeline = head.view().timeline();
        int byForces = Integer.compare(Timelines.forces(timeline), Timelines.forces(running.timeline()));
        // A group that continues on a new timeline also begins a new epoch.
        return byForces == 0 ? running.timeline() != timeline && running.epoch() <= head.epoch() : byForces > 0;
    }

    /** Returns true if the copy is outdated, whatever the nodes answer that have not answered yet. */
    public boolean hasRunAgain() {
        return hasRunAgain;
    }
}
