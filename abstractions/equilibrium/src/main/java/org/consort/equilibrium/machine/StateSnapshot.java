package org.consort.equilibrium.machine;

import java.io.BufferedInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.spi.model.Snapshot;

/**
 * Writes the agreements as they were at one position of the log. Their large parts never change, so they can be written after the log has moved on.
 */
final class StateSnapshot implements Snapshot {

    private static final int MAGIC = 0x43455131;
    private static final int END = 0x454e4421;

    private final long view;
    private final List<Consumer<RequestWriter>> agreements = new ArrayList<>();

    StateSnapshot(EquilibriumState state) {
        this.view = state.view();
        for (AgreementState agreement : state.all()) {
            AgreementLog log = agreement.log();
            Consumer<RequestWriter> savedLog = log.save();
            Consumer<RequestWriter> savedExchange = agreement.exchange().save();
            agreements.add(out -> {
                RequestCodec.write(out.i64(log.id()).text(log.name()), log.kind());
                savedLog.accept(out);
                savedExchange.accept(out);
            });
        }
    }

    @Override
    public void writeTo(OutputStream to) throws IOException {
        DataOutputStream out = new DataOutputStream(to);
        out.writeInt(MAGIC);
        out.writeLong(view);
        out.writeInt(agreements.size());
        for (Consumer<RequestWriter> agreement : agreements) {
            RequestWriter bytes = new RequestWriter();
            agreement.accept(bytes);
            out.writeInt(bytes.toBytes().length);
            out.write(bytes.toBytes());
        }
        out.writeInt(END);
        out.flush();
    }

    /**
     * Reads a snapshot. The bytes are not trusted.
     *
     * @param factory makes the state of an agreement that has no messages yet
     * @throws IOException if the snapshot is invalid
     */
    static EquilibriumState read(InputStream from, Function<AgreementLog, AgreementState> factory) throws IOException {
        DataInputStream in = new DataInputStream(new BufferedInputStream(from));
        check(in.readInt() == MAGIC, "it does not begin like a snapshot of agreements");
        EquilibriumState state = new EquilibriumState();
        state.view(in.readLong());
        int count = in.readInt();
        check(state.view() >= 0 && count >= 0 && count <= Limits.AGREEMENTS, "more agreements than there may be");
        long last = -1;
        for (int left = count; left > 0; left--) {
            int length = in.readInt();
            check(length >= 0 && length <= Limits.SAVED_BYTES, "an agreement of " + length + " bytes");
            // The array grows as bytes arrive, whatever length was announced.
            byte[] bytes = in.readNBytes(length);
            check(bytes.length == length, "it ends too soon");
            AgreementState next = read(new RequestReader(ByteBuffer.wrap(bytes)), factory);
            check(next.log().id() > last && state.named(next.log().name()).isEmpty(), "agreements out of order");
            last = next.log().id();
            state.add(next);
        }
        check(in.readInt() == END, "it does not end where it should");
        return state;
    }

    private static AgreementState read(RequestReader in, Function<AgreementLog, AgreementState> factory)
            throws IOException {
        try {
            AgreementLog log = new AgreementLog(in.natural(), in.name(), RequestCodec.readKind(in));
            log.restore(in);
            AgreementState next = factory.apply(log);
            next.exchange().restore(in);
            in.done();
            log.last().ifPresent(each -> next.exchange().settled(each.held()));
            return next;
        } catch (MalformedException e) {
            throw new IOException("an invalid agreement: " + e.getMessage(), e);
        }
    }

    private static void check(boolean holds, String otherwise) throws IOException {
        if (!holds) {
            throw new IOException("invalid snapshot: " + otherwise);
        }
    }
}
