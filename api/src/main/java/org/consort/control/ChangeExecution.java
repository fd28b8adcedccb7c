package org.consort.control;

import java.nio.ByteBuffer;
import java.util.Objects;
import org.consort.MemberId;
import org.consort.Receipt;

/**
 * A change as its handler sees it.
 *
 * @param type the change type
 * @param argument the submitter's argument; read-only, each call returns a new view
 * @param receipt position of the change in the log; unique, so a handler can use it as the key for what it prepared
 * @param origin the member that submitted it
 */
public record ChangeExecution(String type, ByteBuffer argument, Receipt receipt, MemberId origin) {

    /** Takes a view of the argument. */
    public ChangeExecution {
        Objects.requireNonNull(receipt);
        argument = argument.asReadOnlyBuffer();
    }

    @Override
    public ByteBuffer argument() {
        return argument.duplicate();
    }
}
