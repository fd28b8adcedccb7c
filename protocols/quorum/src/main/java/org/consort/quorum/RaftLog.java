package org.consort.quorum;

import java.util.List;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.jspecify.annotations.Nullable;

/**
 * The part of the replicated log that this member holds, after a base. Positions are consecutive. The log retains the
 * slab of each block in it.
 *
 * <p>All changes to state that must be stable before it is acknowledged are made here and in {@link TermState}.
 */
final class RaftLog {

    /** The memory that an entry takes besides its block. */
    private static final int ENTRY_BYTES = 256;

    private final DurableState durable;
    private final VoterBinding binding;
    private LogBase base;
    private @Nullable LogEntry[] ring = new LogEntry[64];
    private int head;
    private int size;
    private long bytes;
    private View view;
    private VoterConfiguration config;
    private VoterConfiguration bound = VoterConfiguration.NONE;
    private long committed;
    private long viewAt;
    private long configAt;
    private SequenceNumbers numbers = new SequenceNumbers();
    private long changes;

    /** The entries up to here are kept only for nodes outside the view. */
    private long held = -1;
    /** True if the base is at the position of its view. A member that begins with that view then begins at the base. */
    private boolean beginsWithView = true;

    RaftLog(LogBase base, DurableState durable, VoterBinding binding) {
        this.binding = binding;
        this.base = base;
        this.durable = durable;
        this.view = base.view();
        this.committed = base.position();
        this.config = base.config();
        this.viewAt = base.position();
        this.configAt = base.position();
        bind(true);
    }

    /** Starts the log of a joiner at the base that the leader has sent. */
    void begin(LogBase known, SequenceNumbers upToThere) {
        base = known;
        view = known.view();
        committed = known.position();
        config = known.config();
        viewAt = known.position();
        configAt = known.position();
        numbers = upToThere;
        bind(true);
    }

    /** Discards the whole log, and continues at a later base. */
    void skipTo(LogBase later, SequenceNumbers upToThere) {
        clear();
        begin(later, upToThere);
        beginsWithView = false;
    }

    /** Grows when the view, the configuration or the replicas change. */
    long changes() {
        return changes;
    }

    void replicas(List<Member> present) {
        binding.replicas(present);
        bind(false);
    }

    /** The position up to which all members hold the log. */
    long held() {
        return Math.max(held, base.position());
    }

    LogBase base() {
        return base;
    }

    long last() {
        return base.position() + size;
    }

    long lastTerm() {
        return termAt(last());
    }

    /** The index of the group's log after the last position. */
    long nextIndex() {
        return size == 0 ? base.nextIndex() : at(last()).nextIndex();
    }

    /** The term of a position, from the base to the last. */
    long termAt(long position) {
        return position == base.position() ? base.term() : at(position).term();
    }

    /** An entry after the base. */
    LogEntry at(long position) {
        long offset = position - base.position() - 1;
        LogEntry found = offset < 0 || offset >= size ? null : ring[slot(offset)];
        if (found == null) {
            throw new IllegalStateException("position " + position + " is not in " + base.position() + ".." + last());
        }
        return found;
    }

    /** The last view in the log, committed or not. */
    View view() {
        return view;
    }

    /** The ordinal of a member in that view; -1 if it is not in it. */
    int ordinalOf(MemberId member) {
        int rank = view.rankOf(member);
        return rank < 0 ? -1 : view.members().get(rank).ordinal();
    }

    /** The position of that view; not after the base if the view is older than the log. */
    long viewAt() {
        return viewAt;
    }

    /** True if the last view has members that get their votes with it, and is not known to be committed. */
    boolean isAdmitting() {
        return viewAt > committed
                && !durable.isDurable()
                && view.members().stream().anyMatch(member -> !config.has(member.ordinal()));
    }

    /** The configuration that is in effect if the last view is committed, which this member may not know. */
    VoterConfiguration nextConfig() {
        return isAdmitting() ? config.withAllOf(view) : bound;
    }

    /**
     * The configuration in effect: the last one in the log, committed or not (§4.1). With a log in memory, a view also
     * gives the members that are new in it a vote, as soon as it is committed.
     */
    VoterConfiguration config() {
        return bound;
    }

    /** The same configuration as the log has it: with disks instead of members, if the group is durable. */
    VoterConfiguration storedConfig() {
        return config;
    }

    /** Replaces the disks in a configuration of a durable group with the members that run on them. */
    VoterConfiguration bound(VoterConfiguration stored) {
        return durable.isDurable() ? binding.bind(stored) : stored;
    }

    /** Called when the last view or configuration has changed. */
    private void bind(boolean isViewCommitted) {
        if (durable.isDurable()) {
            binding.enter(view, isViewCommitted);
        }
        bound = bound(config);
        changes++;
    }

    long configAt() {
        return configAt;
    }

    /** The last number of an origin in the log. */
    long lastNumber(int ordinal) {
        return numbers.of(ordinal);
    }

    /** How much memory the blocks take. */
    long bytes() {
        return bytes;
    }

    /** How much memory the blocks of some entries take. */
    long bytes(long from, int count) {
        long sum = 0;
        for (int i = 0; i < count; i++) {
            sum += at(from + i).bytes();
        }
        return sum;
    }

    /** Appends an entry. The slab of a block is retained. */
    LogEntry append(long term, EntryContent content) {
        LogEntry entry = new LogEntry(term, nextIndex(), content);
        if (size == ring.length) {
            grow();
        }
        ring[slot(size)] = entry;
        size++;
        bytes += entry.bytes();
        if (content instanceof EntryContent.BlockEntry blockEntry) {
            blockEntry.block().slab().retain();
            numbers.set(blockEntry.block().origin(), blockEntry.number());
        } else if (content instanceof EntryContent.ViewEntry viewEntry) {
            view = viewEntry.view();
            viewAt = last();
            bind(false);
        } else if (content instanceof EntryContent.ConfigurationEntry configurationEntry) {
            config = configurationEntry.config();
            configAt = last();
            bind(false);
        }
        durable.appended(last(), entry);
        return entry;
    }

    /** Everything up to a position is committed. */
    void committed(long upTo) {
        boolean isChanging = viewAt > committed;
        committed = Math.max(committed, upTo);
        if (isChanging) {
            rescan();
        }
    }

    /** The configuration after a view is committed. On disk, views do not change it. */
    private VoterConfiguration withJoiners(VoterConfiguration then, View before, View after) {
        return durable.isDurable() ? then : then.withJoinersOf(after, before);
    }

    /** Removes all entries from a position on, since the log of another leader differs there. */
    void truncate(long from) {
        boolean rescan = viewAt >= from || configAt >= from;
        while (last() >= from) {
            LogEntry entry = at(last());
            if (entry.content() instanceof EntryContent.BlockEntry blockEntry) {
                numbers.set(blockEntry.block().origin(), blockEntry.number() - 1);
                blockEntry.block().slab().release();
            }
            bytes -= entry.bytes();
            size--;
            ring[slot(size)] = null;
        }
        durable.truncated(from);
        if (rescan) {
            rescan();
        }
    }

    /**
     * Discards the entries up to a position, which all members hold. While a node with a log on disk is outside the
     * view, they may still fill most of the limit, so that it needs no snapshot when it returns.
     */
    void compact(long upTo, long limitBytes) {
        long to = Math.min(upTo, last());
        while (base.position() < to) {
            if (durable.isDurable() && isAnyOutside() && bytes + (long) size * ENTRY_BYTES <= limitBytes / 8 * 5) {
                detach(to);
                return;
            }
            LogEntry entry = at(base.position() + 1);
            View baseView = base.view();
            VoterConfiguration baseConfig = base.config();
            if (entry.content() instanceof EntryContent.BlockEntry blockEntry) {
                blockEntry.block().slab().release();
            } else if (entry.content() instanceof EntryContent.ViewEntry viewEntry) {
                forgetOrigins(baseView, viewEntry.view());
                baseConfig = withJoiners(baseConfig, baseView, viewEntry.view());
                baseView = viewEntry.view();
            } else if (entry.content() instanceof EntryContent.ConfigurationEntry configurationEntry) {
                baseConfig = configurationEntry.config();
            }
            bytes -= entry.bytes();
            beginsWithView = entry.content() instanceof EntryContent.ViewEntry;
            base = new LogBase(base.position() + 1, entry.term(), entry.nextIndex(), baseView, baseConfig);
            ring[head] = null;
            head = head + 1 & ring.length - 1;
            size--;
        }
    }

    private boolean isAnyOutside() {
        for (Member replica : binding.replicas()) {
            if (!view.contains(replica.id())) {
                return true;
            }
        }
        return base.view().number() != view.number()
                && base.view().members().stream()
                        .anyMatch(member -> view.member(member.name()).isEmpty());
    }

    /** Copies the blocks that stay for long. Each would otherwise keep a whole buffer of the network in use. */
    private void detach(long upTo) {
        for (held = held(); held < upTo; held++) {
            LogEntry entry = at(held + 1);
            if (entry.content() instanceof EntryContent.BlockEntry old) {
                ring[slot(held - base.position())] = new LogEntry(
                        entry.term(),
                        entry.index(),
                        new EntryContent.BlockEntry(old.number(), old.block().copy()));
                old.block().slab().release();
            }
        }
    }

    /** The position of the view with this number; -1 if it is not in the log. */
    long find(long viewNumber) {
        if (beginsWithView && base.view().number() == viewNumber) {
            return base.position();
        }
        for (long position = base.position() + 1; position <= last(); position++) {
            if (at(position).content() instanceof EntryContent.ViewEntry viewEntry
                    && viewEntry.view().number() == viewNumber) {
                return position;
            }
        }
        return -1;
    }

    /**
     * The base of a member that begins with the view at a position; or with what was in effect before the configuration
     * there.
     */
    LogBase baseAt(long position) {
        if (position == base.position()) {
            return base;
        }
        VoterConfiguration then = base.config();
        View begun = base.view();
        for (long each = base.position() + 1; each <= position; each++) {
            EntryContent content = at(each).content();
            if (content instanceof EntryContent.ViewEntry viewEntry) {
                then = withJoiners(then, begun, viewEntry.view());
                begun = viewEntry.view();
            } else if (content instanceof EntryContent.ConfigurationEntry configurationEntry && each < position) {
                then = configurationEntry.config();
            }
        }
        LogEntry entry = at(position);
        return new LogBase(position, entry.term(), entry.nextIndex(), begun, then);
    }

    /** The base that this log would have if it were compacted up to a position. */
    LogBase baseAfter(long position) {
        LogBase before = baseAt(position);
        return position > base.position() && at(position).content() instanceof EntryContent.ConfigurationEntry entry
                ? new LogBase(position, before.term(), before.nextIndex(), before.view(), entry.config())
                : before;
    }

    /** Whether this log has, or has had, the entry of this term at this position. */
    boolean reaches(long position, long term) {
        return position < base.position() ? term <= base.term() : position <= last() && termAt(position) == term;
    }

    /** The last number of each origin up to a position. */
    SequenceNumbers numbersAt(long position) {
        SequenceNumbers then = numbers.copy();
        for (long behind = last(); behind > position; behind--) {
            if (at(behind).content() instanceof EntryContent.BlockEntry blockEntry) {
                then.set(blockEntry.block().origin(), blockEntry.number() - 1);
            }
        }
        return then;
    }

    /** Releases all blocks. */
    void clear() {
        for (long position = base.position() + 1; position <= last(); position++) {
            if (at(position).content() instanceof EntryContent.BlockEntry blockEntry) {
                blockEntry.block().slab().release();
            }
        }
        size = 0;
        bytes = 0;
    }

    private void forgetOrigins(View before, View after) {
        for (org.consort.Member member : before.members()) {
            if (!after.contains(member.id())) {
                numbers.forget(member.ordinal());
            }
        }
    }

    private void rescan() {
        view = base.view();
        viewAt = base.position();
        config = base.config();
        configAt = base.position();
        bind(true);
        for (long position = base.position() + 1; position <= last(); position++) {
            EntryContent content = at(position).content();
            if (content instanceof EntryContent.ViewEntry viewEntry) {
                if (position <= committed) {
                    config = withJoiners(config, view, viewEntry.view());
                    configAt = position;
                }
                view = viewEntry.view();
                viewAt = position;
                bind(position <= committed);
            } else if (content instanceof EntryContent.ConfigurationEntry configurationEntry) {
                config = configurationEntry.config();
                configAt = position;
                bind(false);
            }
        }
    }

    private int slot(long offset) {
        return head + (int) offset & ring.length - 1;
    }

    private void grow() {
        @Nullable LogEntry[] larger = new LogEntry[2 * ring.length];
        for (int i = 0; i < size; i++) {
            larger[i] = ring[slot(i)];
        }
        ring = larger;
        head = 0;
    }
}
