package org.consort.host.kernel.log;

import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import org.consort.Member;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.Timelines;

/**
 * A fingerprint of a group's history: where it was bootstrapped, how much it has ordered, and which views it went
 * through. Two sides that a wrong proof of death has separated can have the same timeline and the same view number, and
 * only the fingerprint tells them apart. Replicated: equal at all members at one index, and part of every snapshot.
 */
public final class Lineage {

    /** Nothing is known about a view of this number. */
    public static final long UNKNOWN = 0;

    private static final int KEPT = 64;
    private static final int TERMS_KEPT = 8192;

    private long origin;
    private long restartMillis;
    private long entries;
    private long number;
    private long minorities;
    private long history;
    private final long[] digests = new long[KEPT];
    /** The IDs of the last terms, by their first index. */
    private final NavigableMap<Long, Long> termIds = new TreeMap<>();

    /**
     * Identifies the leader's term in which an entry of a durable group was ordered. Two logs that have the same ID at
     * an index are equal up to there. {@link #UNKNOWN} if it is long past.
     */
    public long termIdAt(long index) {
        Map.Entry<Long, Long> term = termIds.floorEntry(index);
        return term == null ? UNKNOWN : term.getValue();
    }

    /** The entries from this index on were ordered in another term. */
    public void termBegins(long index, long epoch, long term) {
        termIds.put(index, mix(mix(epoch) + term));
        if (termIds.size() > TERMS_KEPT) {
            termIds.pollFirstEntry();
        }
    }

    /** The timeline of the view with which the group was bootstrapped. */
    public long origin() {
        return origin;
    }

    /**
     * The latest time at which the group was bootstrapped or {@linkplain Timelines#restartsAfter restarted}. Revisions
     * and fencing tokens continue from it.
     */
    public long restartMillis() {
        return restartMillis;
    }

    /** How many user entries the group has ordered. */
    public long entries() {
        return entries;
    }

    /** A user entry was applied. */
    public void applied() {
        entries++;
    }

    /**
     * A digest of all blocks and views so far. Two sides can order different blocks within one view, so the digest of
     * the views does not identify a state.
     */
    public long history() {
        return history;
    }

    /** A block was applied. A member uses each sequence number once, so the numbers identify the block's content. */
    void ordered(int origin, long firstSeq, int count) {
        history = mix(mix(history + firstSeq) + ((long) origin << Integer.SIZE | count));
    }

    /** The group was bootstrapped with this view. */
    public void bootstrap(View view) {
        origin = view.timeline();
        restartMillis = Timelines.startMillis(origin);
        entries = 0;
        java.util.Arrays.fill(digests, UNKNOWN);
        digests[(int) (view.number() % KEPT)] = digest(1, view);
        number = view.number();
        minorities = 0;
        history = digestAt(number);
        termIds.clear();
        termIds.put(view.index(), history);
    }

    /**
     * A bit for each of the last 64 views, the lowest for the current one: 1 if it has at most half of the members of
     * the previous view, because the others had left or were presumed dead.
     */
    public long minorities() {
        return minorities;
    }

    /** The group has changed from one view to the next. */
    public void install(View from, View view) {
        long last = digestAt(view.number() - 1);
        long stayed = from.members().stream().filter(m -> view.contains(m.id())).count();
        minorities = minorities << 1 | (2 * stayed <= from.size() ? 1 : 0);
        number = view.number();
        digests[(int) (number % KEPT)] = digest(last, view);
        history = digest(history, view);
        if (Timelines.restartsAfter(view, from.timeline())) {
            restartMillis = Math.max(restartMillis, Timelines.startMillis(view.timeline()));
        }
    }

    /**
     * Identifies all views up to the one of this number; {@link #UNKNOWN} for a later one, and for one that is long
     * past.
     */
    public long digestAt(long view) {
        return view > number || view <= number - KEPT || view < 0 ? UNKNOWN : digests[(int) (view % KEPT)];
    }

    private static long digest(long last, View view) {
        long digest = mix(last + view.timeline());
        digest = mix(digest + view.number());
        digest = mix(digest + view.index());
        for (Member member : view.members()) {
            digest = mix(digest + member.name().hashCode());
            digest = mix(digest + member.id().incarnation());
        }
        return digest == UNKNOWN ? 1 : digest;
    }

    /** Steele, Lea, Flood 2014: the finalizer of SplitMix64. */
    private static long mix(long seed) {
        long z = seed + 0x9e3779b97f4a7c15L;
        z = (z ^ (z >>> 30)) * 0xbf58476d1ce4e5b9L;
        z = (z ^ (z >>> 27)) * 0x94d049bb133111ebL;
        return z ^ (z >>> 31);
    }

    public void write(ByteWriter out) {
        out.putLong(origin).putLong(entries).putLong(number).putLong(minorities).putLong(history);
        for (long digest : digests) {
            out.putLong(digest);
        }
        out.putLong(restartMillis).putInt(termIds.size());
        termIds.forEach((index, id) -> out.putLong(index).putLong(id));
    }

    /** Replaces this lineage with one that is read. */
    public void read(ByteReader in) {
        origin = in.getLong();
        entries = in.getLong();
        number = in.getLong();
        minorities = in.getLong();
        history = in.getLong();
        for (int i = 0; i < KEPT; i++) {
            digests[i] = in.getLong();
        }
        restartMillis = in.getLong();
        termIds.clear();
        for (int left = in.getInt(0, TERMS_KEPT); left > 0; left--) {
            termIds.put(in.getLong(), in.getLong());
        }
    }
}
