package org.consort.scheduler.process;

import java.nio.ByteBuffer;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.scheduler.JobOutput;

/** Keeps the last bytes of the output in a ring buffer. Thread-safe, so the output can be read while the job writes. */
final class OutputTail {

    private final ReentrantLock lock = new ReentrantLock();
    private final byte[] ring;
    private long total;

    OutputTail(int bytes) {
        ring = new byte[bytes];
    }

    void write(byte[] bytes, int length) {
        lock.lock();
        try {
            for (int i = Math.max(0, length - ring.length); i < length; i++) {
                ring[(int) ((total + i) % ring.length)] = bytes[i];
            }
            total += length;
        } finally {
            lock.unlock();
        }
    }

    JobOutput output(int mostBytes) {
        lock.lock();
        try {
            int kept = (int) Math.min(total, mostBytes);
            ByteBuffer tail = ByteBuffer.allocate(kept);
            for (long at = total - kept; at < total; at++) {
                tail.put(ring[(int) (at % ring.length)]);
            }
            return new JobOutput(tail.flip(), total);
        } finally {
            lock.unlock();
        }
    }
}
