package org.consort.simulation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.consort.Registration;
import org.consort.service.ServiceInfo;
import org.consort.service.Services;
import org.consort.testkit.check.CallsExactlyOnce.Told;
import org.consort.testkit.sim.SeededRandom;

/**
 * A client at one node that registers, unregisters and re-registers replicas of the services, and calls the services.
 * It records the results for the checker.
 */
final class NotesClient {

    /**
     * The names of the services. The service "whole" uses hot standby too, but saves its whole state each time instead
     * of only the changes.
     */
    static final List<String> SERVICES = List.of("active", "hot-standby", "whole");

    private final NotesWorkload workload;
    private final SeededRandom random;
    private final String name;
    private final Services services;
    private final Map<String, NotesObject> objects = new HashMap<>();
    private final Map<String, Registration> registered = new HashMap<>();
    private final Map<String, Set<String>> open = new HashMap<>();
    private int number;

    NotesClient(NotesWorkload workload, SeededRandom random, String name, Services services) {
        this.workload = workload;
        this.random = random;
        this.name = name;
        this.services = services;
        SERVICES.forEach(this::replicate);
    }

    private void replicate(String service) {
        String lineage = name + "." + ++number;
        String pen = service.equals("active") ? "" : "@" + lineage;
        NotesObject object =
                service.equals("whole") ? new NotesObject(lineage, pen) : new NotesObject.Growing(lineage, pen);
        objects.put(service, object);
        registered.put(
                service,
                services.replicate(Notebook.class, service, object)
                        .using(service.equals("whole") ? "hot-standby" : service));
    }

    void act() {
        String service = SERVICES.get(random.below(SERVICES.size()));
        switch (random.below(24)) {
            case 0 -> read(service, Optional.empty());
            case 1 -> {
                Registration registration = registered.remove(service);
                if (registration != null) {
                    registration.close();
                }
            }
            case 2, 3, 4, 5 -> {
                if (!registered.containsKey(service)) {
                    replicate(service);
                }
            }
            default -> add(service);
        }
    }

    private void add(String service) {
        String note = name + "-" + ++number;
        workload.of(service).called(note);
        open.computeIfAbsent(service, s -> new HashSet<>()).add(note);
        services.proxy(Notebook.class, service).add(note).whenComplete((place, failure) -> {
            open.getOrDefault(service, Set.of()).remove(note);
            if (failure == null) {
                workload.of(service)
                        .acknowledged(note, new Told(place.lineage(), place.number(), place.as()), workload.now());
            } else if (cause(failure) instanceof NotExecutedException) {
                workload.of(service).notExecuted(note);
            } else if (cause(failure) instanceof OutcomeUnknownException) {
                workload.of(service).unknown(note);
            } else {
                workload.wrong.add("Failure: " + failure);
            }
        });
    }

    /**
     * Reads all notes. On this node's final read, {@code last} is present, and the notes are also compared with this
     * node's own replica.
     */
    void read(String service, Optional<MemberId> last) {
        long called = workload.now();
        Set<String> before = Set.copyOf(open.getOrDefault(service, Set.of()));
        services.proxy(Notebook.class, service).all().whenComplete((page, failure) -> {
            if (failure == null) {
                workload.of(service).read(name, page.lineage(), page.notes(), called);
                before.stream()
                        .filter(open.getOrDefault(service, Set.of())::contains)
                        .forEach(note -> workload.wrong.add("Answers: " + note + " has none, but a later call has"));
                last.filter(self -> isLive(service, self)).ifPresent(self -> compare(service, page));
            } else if (cause(failure) instanceof NotExecutedException
                    || cause(failure) instanceof OutcomeUnknownException) {
                workload.unread++;
            } else {
                workload.wrong.add("Failure: " + failure);
            }
        });
    }

    /**
     * Checks that every call has been answered. Answers arrive in the order of the calls, so one unanswered call blocks
     * all later answers.
     */
    void checkAnswered() {
        workload.checkedForAnswers++;
        open.forEach((service, notes) ->
                notes.forEach(note -> workload.wrong.add("Answers: " + service + " " + note + " never gets one")));
    }

    private boolean isLive(String service, MemberId self) {
        ServiceInfo info = services.list().get(service);
        return registered.containsKey(service)
                && info != null
                && info.replicas().stream()
                        .anyMatch(replica -> replica.member().equals(self) && replica.role() == ServiceInfo.Role.READY);
    }

    /**
     * Compares this node's replica with the page. Only their common prefix is compared, because the replica may be
     * ahead of the log or behind it.
     */
    private void compare(String service, Notebook.Page page) {
        NotesObject object = objects.get(service);
        if (object.lineage.equals(page.lineage())) {
            int common = Math.min(object.notes.size(), page.notes().size());
            workload.of(service).holds(name + "'s object", page.lineage(), object.notes.subList(0, common));
            workload.compared++;
        }
    }

    private static Throwable cause(Throwable failure) {
        return failure instanceof CompletionException e && e.getCause() != null ? e.getCause() : failure;
    }
}
