package org.consort.equilibrium.machine;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.models.ByteStreamReader;
import org.consort.models.Names;
import org.consort.models.SnapshotFormat;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.Snapshot;

/**
 * Writes the agreements as they were at one position of the log. The large parts of an agreement are immutable, so they
 * can be written while later entries are applied.
 */
final class StateSnapshot implements Snapshot {

    private static final SnapshotFormat FORMAT = new SnapshotFormat(EquilibriumFactory.NAME, 0x43455132);

    private final long view;
    private final List<Consumer<ByteWriter>> agreements = new ArrayList<>();

    StateSnapshot(EquilibriumState state) {
        this.view = state.view();
        for (AgreementState agreement : state.all()) {
            AgreementLog log = agreement.log();
            Consumer<ByteWriter> savedLog = log.save();
            Consumer<ByteWriter> savedExchange = agreement.exchange().save();
            agreements.add(out -> {
                RequestCodec.write(Names.write(out.putLong(log.id()), log.name()), log.kind());
                savedLog.accept(out);
                savedExchange.accept(out);
            });
        }
    }

    @Override
    public void writeTo(OutputStream stream) throws IOException {
        FORMAT.write(stream, out -> {
            out.fields().putLong(view).putInt(agreements.size());
            for (Consumer<ByteWriter> agreement : agreements) {
                ByteWriter section = new ByteWriter();
                agreement.accept(section);
                out.putSection(section.buffer());
            }
        });
    }

    /**
     * Reads a snapshot. The bytes are not trusted.
     *
     * @param factory creates the state of an agreement that has no messages yet
     * @throws IOException if the snapshot is invalid
     */
    static EquilibriumState read(InputStream from, Function<AgreementLog, AgreementState> factory) throws IOException {
        return FORMAT.read(from, in -> readAll(in, factory));
    }

    private static EquilibriumState readAll(ByteStreamReader in, Function<AgreementLog, AgreementState> factory)
            throws IOException {
        EquilibriumState state = new EquilibriumState();
        state.view(in.fields(Long.BYTES).getLong(0, Long.MAX_VALUE));
        long last = -1;
        for (int left = in.count(Limits.AGREEMENTS); left > 0; left--) {
            AgreementState next = read(in.getSection(Limits.SAVED_BYTES), factory);
            in.check(next.log().id() > last && state.named(next.log().name()).isEmpty(), "agreements out of order");
            last = next.log().id();
            state.add(next);
        }
        return state;
    }

    private static AgreementState read(ByteReader in, Function<AgreementLog, AgreementState> factory) {
        AgreementLog log = new AgreementLog(in.getLong(0, Long.MAX_VALUE), Names.read(in), RequestCodec.readKind(in));
        log.restore(in);
        AgreementState next = factory.apply(log);
        next.exchange().restore(in);
        in.atEnd();
        log.last().ifPresent(each -> next.exchange().settled(each.held()));
        return next;
    }
}
