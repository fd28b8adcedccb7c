package org.consort.launcher.migration;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import org.consort.MemberId;
import org.consort.spi.ByteReader;

/**
 * Active replication in format 1. Every accepted call is a part of the state. Calls were refused while the objects were
 * too far behind, which they reported at <em>marks</em>, or while too many results were on their way.
 */
final class OldActive implements OldAlgorithm {

    private static final int WINDOW_CALLS = 1 << 12;
    private static final int WINDOW_BYTES = 16 << 20;
    private static final int MARK_CALLS = 64;
    private static final int MARK_BYTES = 1 << 20;
    private static final int KEPT_MARKS = 1 << 10;
    private static final int RECENT_CALLS = 256;
    private static final int REPORT = 1;

    /** The number and size of all calls up to some point. */
    private record Mark(long calls, long bytes) {

        static final Mark NONE = new Mark(0, 0);

        static Mark read(ByteReader in) {
            return new Mark(in.getLong(), in.getLong());
        }
    }

    private final OldState state;
    private final NavigableMap<Long, Mark> marks = new TreeMap<>();
    private final Map<MemberId, Long> progress = new HashMap<>();

    /** The origins of the last calls that came from replicas, by index. */
    private final NavigableMap<Long, MemberId> recent = new TreeMap<>();

    /** The origins of the calls whose results have to go through the log, by index. */
    private final Map<Long, MemberId> awaited = new HashMap<>();

    private Mark all = Mark.NONE;
    private Mark lastMark = Mark.NONE;
    private Mark reached = Mark.NONE;
    private List<MemberId> replicas = List.of();

    OldActive(OldState state) {
        this.state = state;
    }

    @Override
    public void restore(ByteReader in) {
        all = Mark.read(in);
        lastMark = Mark.read(in);
        readEach(in, () -> marks.put(in.getLong(), Mark.read(in)));
        reached = Mark.read(in);
        readEach(in, () -> progress.put(in.getId(), in.getLong()));
        // The digests of results only led to ejections, which are in the log as views.
        readEach(in, () -> {
            in.skip(Long.BYTES);
            readEach(in, () -> {
                in.getId();
                in.skip(Long.BYTES);
            });
        });
        readEach(in, () -> recent.put(in.getLong(), in.getId()));
        replicas = in.getList(Integer.MAX_VALUE, ByteReader::getId);
        readEach(in, () -> awaited.put(in.getLong(), in.getId()));
    }

    private static void readEach(ByteReader in, Runnable element) {
        for (int left = in.getInt(); left > 0; left--) {
            element.run();
        }
    }

    @Override
    public boolean order(OldCall call) {
        Mark next = new Mark(all.calls() + 1, all.bytes() + call.request().length);
        long waiting = all.calls() - reached.calls();
        if (waiting >= WINDOW_CALLS
                || waiting > 0 && next.bytes() - reached.bytes() > WINDOW_BYTES
                || awaited.size() >= 2 * WINDOW_CALLS) {
            return false;
        }
        all = next;
        if (all.calls() - lastMark.calls() >= MARK_CALLS || all.bytes() - lastMark.bytes() >= MARK_BYTES) {
            lastMark = all;
            putBounded(marks, call.index(), all, KEPT_MARKS);
        }
        if (replicas.contains(call.origin())) {
            putBounded(recent, call.index(), call.origin(), RECENT_CALLS);
        } else {
            awaited.put(call.index(), call.origin());
        }
        state.call(call);
        return true;
    }

    private static <T> void putBounded(NavigableMap<Long, T> map, long index, T value, int limit) {
        map.put(index, value);
        if (map.size() > limit) {
            map.pollFirstEntry();
        }
    }

    @Override
    public List<MemberId> receive(MemberId sender, ByteReader message, long index) {
        int kind = message.getByte();
        long call = message.getLong();
        if (kind != REPORT) {
            awaited.remove(call);
            return List.of();
        }
        Mark mark = marks.get(call);
        if (mark == null) {
            return List.of();
        }
        progress.merge(sender, mark.calls(), Math::max);
        reached = mark.calls() > reached.calls() ? mark : reached;
        return replicas.stream()
                .filter(each -> reached.calls() - progress.getOrDefault(each, 0L) > 2L * WINDOW_CALLS)
                .toList();
    }

    @Override
    public void changed(List<MemberId> serving, List<MemberId> present, long index) {
        recent.forEach((call, origin) -> {
            if (!serving.isEmpty() && replicas.contains(origin) && !serving.contains(origin)) {
                awaited.put(call, origin);
            }
        });
        replicas = serving;
        progress.keySet().retainAll(serving);
        serving.forEach(each -> progress.putIfAbsent(each, all.calls()));
        awaited.values().retainAll(present);
    }

    @Override
    public Set<Long> unexecuted() {
        return Set.of();
    }
}
