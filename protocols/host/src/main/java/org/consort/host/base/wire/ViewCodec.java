package org.consort.host.base.wire;

import java.util.ArrayList;
import java.util.List;
import org.consort.Member;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.MemberCodec;

/** Encodes and decodes views, members and lists of strings. */
public final class ViewCodec {

    private ViewCodec() {}

    /** Encodes a view, and appends it to the writer. */
    public static void write(ByteWriter out, View view) {
        out.putLong(view.timeline()).putLong(view.number()).putLong(view.index());
        out.putByte(view.policy().ordinal()).putInt(view.nextOrdinal());
        texts(out, view.quorumOf());
        out.putInt(view.size());
        view.members().forEach(member -> write(out, member));
    }

    /**
     * Reads a view.
     *
     * @throws MalformedException if it is malformed
     */
    public static View readView(ByteReader in) {
        long timeline = in.getLong();
        long number = in.getLong();
        long index = in.getLong();
        View.Policy policy = in.getEnum(View.Policy.values());
        int nextOrdinal = in.getInt();
        List<String> quorumOf = texts(in);
        List<Member> members = MemberCodec.readAll(in, Integer.MAX_VALUE);
        if (members.isEmpty()) {
            throw new MalformedException("a view without members");
        }
        return new View(timeline, number, index, policy, quorumOf, nextOrdinal, members);
    }

    /** Encodes a member, and appends it to the writer. */
    public static void write(ByteWriter out, Member member) {
        out.putInt(member.ordinal())
                .putId(member.id())
                .putTexts(member.addresses())
                .putTexts(member.properties());
    }

    /** Reads a count, followed by that many strings. */
    public static List<String> texts(ByteReader in) {
        int count = in.count(Integer.MAX_VALUE, Integer.BYTES);
        List<String> texts = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            texts.add(in.getText());
        }
        return texts;
    }

    /** Appends the count of the texts, followed by the texts. */
    public static void texts(ByteWriter out, List<String> texts) {
        out.putInt(texts.size());
        texts.forEach(out::putText);
    }
}
