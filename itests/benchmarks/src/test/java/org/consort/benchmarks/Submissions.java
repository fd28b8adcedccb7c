package org.consort.benchmarks;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Receipt;
import org.consort.View;
import org.consort.host.base.wire.Entries;
import org.consort.host.kernel.log.DuplicateFilter;
import org.consort.host.kernel.submission.Submission;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.spi.protocol.Block;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.OperationsPerInvocation;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/** Benchmarks the host's cost per message of packing messages into a block and of checking a received block. */
@State(Scope.Thread)
public class Submissions {

    private static final int MESSAGES = 32;
    private static final int MEMBERS = 5;

    /** The size of each message. */
    @Param({"100", "1024"})
    private int bytes;

    private final SubmissionQueue submissions = new SubmissionQueue(1 << 24, 1 << 24, "", () -> {}, () -> {});
    private final DuplicateFilter duplicates = new DuplicateFilter();
    private final Receipt receipt = new Receipt(1, 1);
    private final ByteBuffer result = ByteBuffer.allocate(0).asReadOnlyBuffer();
    private ByteBuffer payload;
    private Block block;
    private long seq;

    /** Opens the submission queue, and keeps a block for the benchmarks that only read. */
    @Setup
    public void open() {
        List<Member> members = java.util.stream.IntStream.range(0, MEMBERS)
                .mapToObj(i -> new Member(i, new MemberId("m" + i, 1), Map.of(), Map.of()))
                .toList();
        duplicates.retain(new View(7, 1, 1, View.Policy.MAJORITY, List.of(), MEMBERS, members));
        payload = ByteBuffer.allocateDirect(bytes);
        submissions.open();
        submit();
        block = take();
        block.slab().retain();
    }

    private void submit() {
        for (int i = 0; i < MESSAGES; i++) {
            submissions.submit(Entries.MESSAGE, Entries.MESSAGE_TARGET, payload, Delivery.ATOMIC);
        }
    }

    private Block take() {
        Block taken = submissions
                .take(Delivery.ATOMIC, MEMBERS - 1, Block.LIMIT_BYTES)
                .orElseThrow();
        for (Submission<?> future : submissions.claim(Delivery.ATOMIC, seq + 1, taken.entries())) {
            future.acknowledge(receipt, result);
        }
        seq += taken.entries();
        return taken;
    }

    /** Measures the path of a message from its submission, through packing into a block, to its acknowledgement. */
    @Benchmark
    @OperationsPerInvocation(MESSAGES)
    public int submissionQueue() {
        submit();
        int taken = 0;
        while (taken < MESSAGES) {
            taken += take().entries();
        }
        return taken;
    }

    /** Measures validating a received block and checking it for duplicates. */
    @Benchmark
    @OperationsPerInvocation(MESSAGES)
    public long duplicates() {
        ByteBuffer in = block.slab().bytes();
        if (!Entries.fault(in, block.offset(), block.length(), block.entries()).isEmpty()) {
            throw new IllegalStateException("a block with a fault");
        }
        int row = duplicates.row(block.origin());
        long known = duplicates.watermark(row);
        duplicates.advance(row, known + block.entries());
        return known;
    }
}
