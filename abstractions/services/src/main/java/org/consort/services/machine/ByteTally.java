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

    static ByteTally of(Checkpoint saved) throws IOException {
        Counter counter = new Counter();
        saved.open().transferTo(counter);
        return counter.tally();
    }

    private static final class Counter extends OutputStream {
        private long sizeBytes;
        private long sumOfSquares;

        @Override
        public void write(int value) {
            sizeBytes++;
            sumOfSquares += (long) (value & 0xff) * (value & 0xff);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) {
            long sum = 0;
            for (int i = offset; i < offset + length; i++) {
                int square = (bytes[i] & 0xff) * (bytes[i] & 0xff);
                sum += square;
            }
            sizeBytes += length;
            sumOfSquares += sum;
        }

        ByteTally tally() {
            return new ByteTally(sizeBytes, sumOfSquares);
        }
    }
}
