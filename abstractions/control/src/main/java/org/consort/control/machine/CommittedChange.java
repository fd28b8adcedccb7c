package org.consort.control.machine;

import java.util.Optional;
import org.consort.control.ChangeExecution;
import org.consort.control.Decision;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * A committed change.
 *
 * @param decision empty for an inline change
 */
record CommittedChange(ChangeExecution execution, Optional<Decision> decision) {

    /** Returns an estimate of the memory that this change takes. The estimate is the same at all members. */
    int sizeBytes() {
        int results = decision.map(d -> d.results().size()).orElse(0);
        return 256 + execution.argument().remaining() + 256 * results;
    }

    void write(ByteWriter out) {
        ValueCodec.execution(out, execution);
        out.putByte(decision.isPresent() ? 1 : 0);
        decision.ifPresent(d -> ValueCodec.decision(out, d));
    }

    static CommittedChange read(ByteReader in) {
        ChangeExecution execution = ValueCodec.execution(in);
        return new CommittedChange(
                execution, in.getByte() == 1 ? Optional.of(ValueCodec.decision(in)) : Optional.empty());
    }
}
