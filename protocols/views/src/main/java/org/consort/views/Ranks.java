package org.consort.views;

import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;

/** Encodes and decodes a subset of a view's members, as a count that is followed by the rank of each member. */
final class Ranks {

    private Ranks() {}

    static void write(Frame frame, Set<MemberId> members, View view) {
        List<Integer> ranks = members.stream().map(view::rankOf).sorted().toList();
        frame.putInt(ranks.size());
        ranks.forEach(frame::putInt);
    }

    static Set<MemberId> read(ByteReader in, View view) {
        Set<MemberId> members = new LinkedHashSet<>();
        for (int left = in.count(view.size(), Integer.BYTES); left > 0; left--) {
            int rank = in.getInt();
            in.check(rank >= 0 && rank < view.size(), "a rank out of range");
            members.add(view.members().get(rank).id());
        }
        return members;
    }
}
