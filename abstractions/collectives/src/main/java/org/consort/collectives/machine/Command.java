package org.consort.collectives.machine;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.consort.collectives.Collectives;
import org.consort.models.Names;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * A command that a member writes to the log for one communicator. A log entry is a sequence of commands.
 *
 * <p>Commands need no operation number. A member's commands stay in order, and the member sends {@code RECOVER} only
 * after all its commands for the failed communicator. A stale command therefore cannot arrive after the recovery.
 *
 * @param token identifies one call of {@link Collectives#join} at the member
 * @param body depends on the type
 */
record Command(Type type, String name, long token, ByteBuffer body) {

    enum Type {
        /** Joins the communicator. The command's body holds the size and the failure mode. */
        JOIN,
        /** Calls a collective operation. The command's body is a {@link Contribution}. */
        CALL,
        /** The member has received its result of a large operation. */
        RECEIVED,
        /** Revokes the communicator. The command's body holds the reason. */
        REVOKE,
        RECOVER,
        LEAVE,
        /** Like {@code CALL}, with a {@linkplain Contribution#isMedium medium} contribution. */
        MEDIUM_CALL
    }

    private static final int BODY_LIMIT_BYTES = 2 * Contribution.SMALL_BYTES;
    private static final int MEDIUM_BODY_LIMIT_BYTES = 2 * Contribution.MEDIUM_BYTES;

    static Command of(Type type, String name, long token, Consumer<ByteWriter> body) {
        ByteWriter out = new ByteWriter();
        body.accept(out);
        return new Command(type, name, token, out.buffer());
    }

    /**
     * Reads one command. Its body is not copied: it is a view of the reader's bytes.
     *
     * @param level the group's version level. A command of a higher level is malformed, as it is for an older member
     */
    static Command read(ByteReader in, int level) {
        Type type = Operation.constant(Type.values(), in);
        boolean isMedium = type == Type.MEDIUM_CALL;
        in.check(!isMedium || level >= Contribution.MEDIUM_LEVEL, "a command of a higher level");
        return new Command(
                type,
                Names.read(in),
                in.getLong(),
                in.getBytesView(isMedium ? MEDIUM_BODY_LIMIT_BYTES : BODY_LIMIT_BYTES));
    }

    ByteWriter write(ByteWriter out) {
        return Names.write(out.putByte(type.ordinal()), name).putLong(token).putBytes(body.duplicate());
    }
}
