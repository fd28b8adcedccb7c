package org.consort.database.machine;

import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.Map;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.database.Key;
import org.consort.database.TableInfo;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.abstraction.OrderedEntry;
import org.openjdk.jmh.annotations.Benchmark;
import org.openjdk.jmh.annotations.Fork;
import org.openjdk.jmh.annotations.Param;
import org.openjdk.jmh.annotations.Scope;
import org.openjdk.jmh.annotations.Setup;
import org.openjdk.jmh.annotations.State;

/**
 * Benchmarks the cost of applying a database write at each member. The heap is pre-touched, so the first access to
 * memory is not measured.
 */
@Fork(jvmArgs = {"-Xms2g", "-Xmx2g", "-XX:+AlwaysPreTouch"})
@State(Scope.Thread)
public class DatabaseWrites {

    private static final String TABLE = "bench";
    private static final int BYTES = 1024;

    /** The number of rows in the table. */
    @Param({"4800", "100000"})
    private int rows;

    private final Member self = new Member(0, new MemberId("m", 1), Map.of(), Map.of());
    private final DatabaseStateMachine machine =
            new DatabaseStateMachine(context(), new LocalRegistry(new HeapLimit(HeapLimit.FROM_BUDGET)));
    private final byte[] value = new byte[BYTES];
    private long[] revisions;
    private long index;
    private int row;

    private StateMachineContext context() {
        Group group = (Group) Proxy.newProxyInstance(
                Group.class.getClassLoader(), new Class<?>[] {Group.class}, (proxy, method, arguments) -> self.id());
        return (StateMachineContext) Proxy.newProxyInstance(
                StateMachineContext.class.getClassLoader(),
                new Class<?>[] {StateMachineContext.class},
                (proxy, method, arguments) -> group);
    }

    /** Fills the table with small rows. */
    @Setup
    public void fill() {
        revisions = new long[rows];
        apply(RequestCodec.create(TABLE, TableInfo.MAX_QUOTA_BYTES));
        for (int i = 0; i < rows; i++) {
            apply(RequestCodec.put(TABLE, Key.of(i), new byte[8]));
            revisions[i] = index;
        }
    }

    private ByteBuffer apply(ByteBuffer request) {
        return machine.apply(new OrderedEntry(++index, self, true, request));
    }

    /** Measures a successful compare-and-put. Successive calls write rows that are far apart. */
    @Benchmark
    public ByteBuffer compareAndPut() {
        row = (int) ((row + 7_919L) % rows);
        ByteBuffer answer = apply(RequestCodec.putIf(TABLE, Key.of(row), revisions[row], value));
        if (machine.state().store().revision() != index) {
            throw new IllegalStateException("refused");
        }
        revisions[row] = index;
        return answer;
    }
}
