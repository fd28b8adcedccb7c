package org.consort.scheduler.commands;

import java.net.URL;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.commands.ApiResponse;
import org.consort.commands.Command;
import org.consort.commands.Extension;
import org.consort.commands.Route;
import org.consort.commands.Routes;
import org.consort.scheduler.Scheduler;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Reference;
import org.osgi.service.component.annotations.ReferenceCardinality;
import org.osgi.service.component.annotations.ReferencePolicy;

/**
 * Adds jobs to the commands, the HTTP API, the metrics and the console. It is present even if no scheduler is
 * configured.
 */
@Component(service = Extension.class, immediate = true, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class SchedulerExtension implements Extension {

    private static final String GROUP = "consort.group";

    private final Map<String, Scheduler> schedulers = new ConcurrentHashMap<>();
    private final Map<String, Supplier<Map<String, Double>>> checkpointAges = new ConcurrentHashMap<>();
    private final List<Supplier<List<String>>> unrepeatableJobs = new CopyOnWriteArrayList<>();

    /** Makes the scheduler of a group available to this extension, under the group's name. */
    @Reference(cardinality = ReferenceCardinality.MULTIPLE, policy = ReferencePolicy.DYNAMIC)
    public void addScheduler(Scheduler scheduler, Map<String, Object> properties) {
        schedulers.put(String.valueOf(properties.get(GROUP)), scheduler);
    }

    /** Removes a scheduler. */
    public void removeScheduler(Scheduler scheduler) {
        schedulers.values().remove(scheduler);
    }

    /** Adds the supplier of a scheduler's checkpoint ages, which are in seconds and keyed by job id. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            target = "(consort.gauge=job.checkpoint.age)")
    public void addCheckpointAges(Supplier<Map<String, Double>> ages, Map<String, Object> properties) {
        checkpointAges.put(String.valueOf(properties.get(GROUP)), ages);
    }

    /** Removes the supplier of a scheduler's checkpoint ages. */
    public void removeCheckpointAges(Supplier<Map<String, Double>> ages) {
        checkpointAges.values().remove(ages);
    }

    /** Adds the supplier of the ids of a scheduler's jobs that a stop of this node would lose. */
    @Reference(
            cardinality = ReferenceCardinality.MULTIPLE,
            policy = ReferencePolicy.DYNAMIC,
            target = "(consort.jobs=unrepeatable)")
    public void addUnrepeatableJobs(Supplier<List<String>> ids) {
        unrepeatableJobs.add(ids);
    }

    /** Removes the supplier of a scheduler's jobs that a stop would lose. */
    public void removeUnrepeatableJobs(Supplier<List<String>> ids) {
        unrepeatableJobs.remove(ids);
    }

    @Override
    public String name() {
        return "scheduler";
    }

    @Override
    public List<Command> commands() {
        return JobHandlers.commands();
    }

    @Override
    public List<Route> routes() {
        Route losses = Route.of("GET", Routes.STOP_LOSSES, request -> ApiResponse.of(Map.of("losses", losses())))
                .load(Route.Load.LOCAL)
                .localOnly();
        return Stream.concat(
                        new JobHandlers(Collections.unmodifiableMap(schedulers)).routes().stream(), Stream.of(losses))
                .toList();
    }

    private List<String> losses() {
        List<String> ids =
                unrepeatableJobs.stream().flatMap(each -> each.get().stream()).toList();
        return ids.isEmpty()
                ? List.of()
                : List.of("the running jobs " + ids + ", which have one attempt and no checkpoints. To let them finish,"
                        + " set 'slots = 0' in the scheduler's configuration, and wait");
    }

    @Override
    public List<Gauge> gauges() {
        return List.of(new Gauge(
                "consort_job_checkpoint_age_seconds",
                "Time since the last checkpoint of a job that runs on this node, or since its start if that is later.",
                "id",
                group -> checkpointAges.getOrDefault(group.name(), Map::of).get()));
    }

    @Override
    public Optional<URL> consoleScript() {
        return Optional.ofNullable(SchedulerExtension.class.getResource("jobs.js"));
    }
}
