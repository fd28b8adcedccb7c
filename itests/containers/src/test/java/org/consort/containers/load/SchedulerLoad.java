package org.consort.containers.load;

import java.util.Hashtable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.consort.database.Database;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.scheduler.Job;
import org.consort.scheduler.Scheduler;
import org.osgi.framework.BundleActivator;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;

/**
 * An application bundle that looks up the scheduler of the group {@code test} in the service registry. It watches the
 * scheduler's table for jobs that end a second time, or whose result changes after they have ended. Tests control it
 * using only JDK types.
 */
public final class SchedulerLoad implements BundleActivator, WatchListener, Function<String, Map<String, String>> {

    private static final String FILTER = "(consort.group=test)";

    private final Map<String, String> ends = new ConcurrentHashMap<>();
    private final Map<String, String> doubled = new ConcurrentHashMap<>();
    private final AtomicLong compacted = new AtomicLong();
    private BundleContext context;

    @Override
    public void start(BundleContext bundles) throws InterruptedException {
        context = bundles;
        bundles.registerService(Function.class, this, new Hashtable<>(Map.of("test", "scheduler")));
    }

    @Override
    public void stop(BundleContext bundles) {}

    @Override
    public void changed(long revision, List<RowEvent> events) {
        for (RowEvent event : events) {
            String id = event.key().toString();
            // The member that ran a lost job may report a result later. That only appends text to the reason, so ignore
            // it; see AttemptResult.late.
            String text = event.row().map(Row::text).orElse("state=forgotten").replaceFirst("; since then, .*", "");
            String before = ends.get(id);
            if (before != null && !before.equals(text)) {
                doubled.put(id, before + " and then " + text);
            } else if (!text.contains("state=queued") && !text.contains("state=running")) {
                ends.put(id, text);
            }
        }
    }

    @Override
    public void compacted(long after, long to) {
        compacted.incrementAndGet();
    }

    /**
     * Executes a test command. {@code watch} starts the watch. {@code jobs} returns the state of each job, its number
     * of attempts, and the member of its last attempt. Any other command returns what the watch has observed.
     */
    @Override
    public Map<String, String> apply(String command) {
        Map<String, String> answer = new TreeMap<>();
        if (command.equals("watch")) {
            service(Database.class).watch(Watch.from(1, "scheduler.jobs", KeyRange.all()), this);
        } else if (command.equals("jobs")) {
            for (Job job : service(Scheduler.class).jobs().join()) {
                answer.put(
                        job.id(),
                        job.state() + " "
                                + job.attempt()
                                        .map(last -> last.number() + " at "
                                                + last.member().name())
                                        .orElse("0"));
            }
        } else {
            answer.put("ended", String.valueOf(ends.size()));
            answer.put("doubled", doubled.toString());
            answer.put("compacted", String.valueOf(compacted.get()));
        }
        return answer;
    }

    private <T> T service(Class<T> type) {
        try {
            return context.getService(
                    context.getServiceReferences(type, FILTER).iterator().next());
        } catch (InvalidSyntaxException e) {
            throw new IllegalStateException(e);
        }
    }
}
