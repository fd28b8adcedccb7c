package org.consort.services.machine;

import java.io.IOException;
import java.io.OutputStream;
import org.consort.service.Replicated;

/**
 * A summary of what an object saves. It ignores the order of the bytes, because equal hash tables may be saved in
 * different orders.
 */
record ByteTally(long sizeBytes, long sumOfSquares) {

    static ByteTally of(Replicated object) throws IOException {
        Counter counter = new Counter();
        object.save(counter);
        return counter.tally();
    }

    static ByteTally of(byte[] saved) throws IOException {
        Counter counter = new Counter();
        counter.write(saved);
        return counter.tally();
    }

    private static final class Counter extends OutputStream {
        private long sizeBytes;
        private long sumOfSquares;

        @Override
        public void write(int value) {
            long unsigned = value & 0xff;
            sizeBytes++;
            sumOfSquares += unsigned * unsigned;
        }

        ByteTally tally() {
            return new ByteTally(sizeBytes, sumOfSquares);
        }
    }
}
