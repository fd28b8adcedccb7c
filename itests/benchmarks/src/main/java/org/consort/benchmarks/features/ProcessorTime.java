package org.consort.benchmarks.features;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.consort.benchmarks.CompilerLoad;
import org.consort.benchmarks.CpuLoad;

/** The processor time that some processes have used so far, including that of their JIT compilers. */
record ProcessorTime(long nanos, CompilerLoad compiler) {

    static ProcessorTime of(List<ProcessHandle> processes) throws IOException {
        return new ProcessorTime(CpuLoad.now(processes).oursNanos(), CompilerLoad.now(processes));
    }

    /** Returns the processor time of the child processes of this JVM that have ended. Linux only. */
    static ProcessorTime ofEndedChildren() throws IOException {
        return new ProcessorTime(CpuLoad.endedChildrenNanos(), new CompilerLoad(Map.of()));
    }

    /** Returns a sample of the operations that were executed since the earlier reading. */
    Sample since(ProcessorTime before, long operations, long elapsedNanos) {
        double all = nanos - before.nanos;
        double compiling = Math.min(all, compiler.nanosSince(before.compiler));
        return new Sample(
                (double) elapsedNanos / operations,
                Sample.Unit.NANOS,
                (all - compiling) / operations,
                compiler.isKnown() ? compiling / Math.max(1, all) : Double.NaN);
    }
}
