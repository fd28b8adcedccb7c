package org.consort.ratis;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Member;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * The replicated state of the adapter, which decides whether a committed command takes effect. A command takes effect
 * only if it has its member's next sequence number, so members may resend their commands to any leader at any time
 * (Ongaro 2014, §6.3).
 */
final class OrderingState {

    /**
     * The number of bytes that each entry counts in addition to its size. Ratis keeps a record of each entry in memory,
     * so the size limit of the log must also bound the number of entries.
     */
    private static final int ENTRY_OVERHEAD_BYTES = 4096;

    private static final class Session {
        long lastNumber;
        long appliedOffset;
        boolean isLeaving;
    }

    /** The session of each member of the view, by ordinal. */
    private final Map<Integer, Session> sessions = new TreeMap<>();

    private long view;
    private int nextOrdinal;
    private long offset;

    /**
     * Applies the next entry of the log. Returns its operation, with the ordinal of a joiner filled in, or empty if it
     * has no effect.
     */
    Optional<Command.Operation> apply(LogEntry entry) {
        Command command = Command.decode(entry.bytes());
        Command.Operation operation = command.operation();
        // Progress reports do not advance the offset. Otherwise the reports of a large group would trigger further
        // reports.
        offset += operation instanceof Command.Progress ? 0 : entry.bytes().length + ENTRY_OVERHEAD_BYTES;
        if (view == 0 && operation instanceof Command.Start start) {
            view = start.view();
            nextOrdinal = start.nextOrdinal();
            start.ordinals().forEach(this::openSession);
        }
        Session origin = sessions.get(command.origin());
        if (origin == null || command.number() != origin.lastNumber + 1) {
            return Optional.empty();
        }
        origin.lastNumber = command.number();
        if (operation instanceof Command.Progress progress) {
            origin.appliedOffset = progress.offset();
        } else if (operation instanceof Command.Leave) {
            origin.isLeaving = true;
        } else if (operation instanceof Command.Join join) {
            return join.view() == view ? Optional.of(admit(join.joiner())) : Optional.empty();
        } else if (operation instanceof Command.Remove remove) {
            if (remove.term() != entry.term() || sessions.remove(remove.ordinal()) == null) {
                return Optional.empty();
            }
            view++;
        }
        return Optional.of(operation);
    }

    private Command.Join admit(Member joiner) {
        openSession(nextOrdinal);
        return new Command.Join(
                view++, new Member(nextOrdinal++, joiner.id(), joiner.addresses(), joiner.properties()));
    }

    private Session openSession(int ordinal) {
        Session session = new Session();
        session.appliedOffset = offset;
        sessions.put(ordinal, session);
        return session;
    }

    /** The number of the view; 0 before the first command. */
    long view() {
        return view;
    }

    /** The size of all entries so far, in bytes, with a fixed overhead for each. */
    long offset() {
        return offset;
    }

    /** Returns the lowest offset that any member has reported. No member needs the log before it. */
    long offsetOfSlowest() {
        long least = offset;
        for (Session session : sessions.values()) {
            least = Math.min(least, session.appliedOffset);
        }
        return least;
    }

    /** Returns how far a member is behind, in bytes, according to its last progress report. */
    long lagBytes(int ordinal) {
        Session session = sessions.get(ordinal);
        return session == null ? 0 : offset - session.appliedOffset;
    }

    long lastNumber(int ordinal) {
        Session session = sessions.get(ordinal);
        return session == null ? 0 : session.lastNumber;
    }

    boolean isLeaving(int ordinal) {
        Session session = sessions.get(ordinal);
        return session != null && session.isLeaving;
    }

    byte[] snapshot() {
        ByteWriter out = new ByteWriter()
                .putLong(view)
                .putInt(nextOrdinal)
                .putLong(offset)
                .putInt(sessions.size());
        sessions.forEach((ordinal, session) -> out.putInt(ordinal)
                .putLong(session.lastNumber)
                .putLong(session.appliedOffset)
                .putFlag(session.isLeaving));
        return out.toBytes();
    }

    void restore(byte[] snapshot) {
        ByteReader in = ByteReader.of(snapshot);
        view = in.getCounter();
        nextOrdinal = in.getOrdinal();
        offset = in.getCounter();
        sessions.clear();
        for (int left = in.count(Integer.MAX_VALUE, 1); left > 0; left--) {
            Session session = openSession(in.getOrdinal());
            session.lastNumber = in.getCounter();
            session.appliedOffset = in.getCounter();
            session.isLeaving = in.getFlag();
        }
        in.atEnd();
    }
}
