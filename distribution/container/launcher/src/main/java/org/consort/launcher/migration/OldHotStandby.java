package org.consort.launcher.migration;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.consort.MemberId;
import org.consort.spi.ByteReader;

/** Hot standby in format 1. The state consists of the changes that the primary of each term has sent in order. */
final class OldHotStandby implements OldAlgorithm {

    private static final int OPEN_CALLS = 1 << 10;
    private static final int OPEN_BYTES = 16 << 20;

    private final OldState state;

    /** The sizes of the calls without an outcome, by index. */
    private final Map<Long, Integer> open = new HashMap<>();

    private long openBytes;
    private Optional<MemberId> primary = Optional.empty();
    private long term;
    private long number;

    OldHotStandby(OldState state) {
        this.state = state;
    }

    @Override
    public void restore(ByteReader in) {
        term = in.getLong();
        number = in.getLong();
        primary = in.getList(1, ByteReader::getId).stream().findFirst();
        in.getList(OPEN_CALLS, from -> new OldCall(from.getLong(), from.getId(), from.getBytes(OPEN_BYTES)))
                .forEach(this::order);
    }

    @Override
    public boolean order(OldCall call) {
        if (open.size() >= OPEN_CALLS || openBytes + call.request().length > OPEN_BYTES) {
            return false;
        }
        open.put(call.index(), call.request().length);
        openBytes += call.request().length;
        return true;
    }

    @Override
    public List<MemberId> receive(MemberId sender, ByteReader message, long index) {
        if (primary.equals(Optional.of(sender)) && message.getLong() == term && message.getLong() == number + 1) {
            number++;
            state.change(index, message.getFlag(), message.getBytes(Integer.MAX_VALUE));
            while (message.hasRemaining()) {
                openBytes -= Objects.requireNonNullElse(open.remove(message.getLong()), 0);
                message.skip(message.getInt());
            }
        }
        return List.of();
    }

    @Override
    public void changed(List<MemberId> serving, List<MemberId> present, long index) {
        Optional<MemberId> next = serving.stream().findFirst();
        if (!next.equals(primary)) {
            primary = next;
            term = index;
            number = 0;
        }
    }

    @Override
    public Set<Long> unexecuted() {
        return open.keySet();
    }
}
