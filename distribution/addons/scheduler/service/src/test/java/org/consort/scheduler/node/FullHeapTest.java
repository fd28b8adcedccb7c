package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.SUCCEEDED;
import static org.consort.scheduler.node.TestMembers.get;
import static org.consort.scheduler.node.TestMembers.slots;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

@EnabledOnOs(value = OS.LINUX, disabledReason = "jobs run only on Linux")
class FullHeapTest {

    @Test
    void job_whose_worker_runs_out_of_memory_before_the_command_starts_runs_later(@TempDir Path folder)
            throws Exception {
        AtomicBoolean hasThrown = new AtomicBoolean();
        Supplier<Set<Path>> secrets = () -> {
            boolean isWorker = StackWalker.getInstance()
                    .walk(frames ->
                            frames.anyMatch(frame -> frame.getClassName().equals(JobSlot.class.getName())));
            if (isWorker && !hasThrown.getAndSet(true)) {
                throw new OutOfMemoryError("planted");
            }
            return Set.of();
        };
        try (TestMembers members = new TestMembers(folder, slots(0))) {
            members.scheduler(0).close();
            try (GroupScheduler scheduler =
                    new GroupScheduler(members.group(0), folder.resolve("a"), secrets, slots(1))) {
                get(scheduler.api().submit(JobSpec.of("true").id("job")));

                Job job = get(scheduler.api().finished("job"));

                assumeTrue(hasThrown.get(), "the secrets are listed only if there are namespaces");
                assertEquals(SUCCEEDED, job.state());
            }
        }
    }
}
