package org.consort.host.kernel.log;

import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consort.View;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.spi.MalformedException;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.protocol.Tally;
import org.jspecify.annotations.Nullable;

/**
 * Holds the models' state machines of one incarnation, and finds them by the target hash that log entries carry. State
 * machines can be added, replaced and removed. Used on the group's thread.
 */
public final class StateMachineLookup {

    /** A model's state machine, together with the model's name, target hash and version. */
    public record Model(String name, int target, StateMachine machine, ModelVersion version) {

        /**
         * Wraps an exception from the state machine so that it ends the member. A {@link MalformedException} would
         * otherwise be mistaken for a bad frame.
         */
        IllegalStateException failure(RuntimeException e) {
            return new IllegalStateException("model '" + name + "' threw " + e, e);
        }

        /**
         * Wraps an exception that the state machine has thrown for a log entry. The message includes the entry's index,
         * which an operator needs to export the state before that entry.
         */
        IllegalStateException failure(RuntimeException e, long index) {
            return new IllegalStateException(failure(e).getMessage() + " (at log index " + index + ")", e);
        }

        public Snapshot snapshot() {
            try {
                return machine.snapshot();
            } catch (MalformedException e) {
                throw failure(e);
            }
        }
    }

    /** Learns why the state machines could not take over a state. May be called from any thread. */
    public interface Faults {

        /** Called when a {@link #check} fails. */
        default void refused(String why) {}

        /** Called when a state machine has failed to {@link #restore} a state that could be read. */
        default void restoreFailed(String model, Throwable failure) {}
    }

    private final Faults faults;

    /**
     * All models. The array is copied on write, because a state machine may be added while the transfer executor
     * restores the other state machines.
     */
    private volatile Model[] byTarget;

    private volatile Map<String, WireVersion> versions;
    private volatile Optional<String> missingModel = Optional.empty();

    public StateMachineLookup(List<Model> all) {
        this(all, new Faults() {});
    }

    public StateMachineLookup(List<Model> all, Faults faults) {
        this.faults = faults;
        this.byTarget = all.toArray(new Model[0]);
        this.versions = versionsOf(all);
    }

    private static Map<String, WireVersion> versionsOf(List<Model> models) {
        Map<String, WireVersion> all = new TreeMap<>(Map.of(ModuleVersion.HOST.name(), ModuleVersion.HOST.wire()));
        models.forEach(model -> all.put(model.name(), model.version().wire()));
        return Collections.unmodifiableMap(all);
    }

    /**
     * Returns the wire versions of the host and of all state machines, sorted by name. May be called from any thread.
     */
    public Map<String, WireVersion> versions() {
        return versions;
    }

    /**
     * Returns the reason why these state machines must not apply a log with the given version levels, or empty if they
     * may. May be called from any thread.
     */
    public Optional<String> check(VersionLevels levels) {
        Map<String, WireVersion> installed = versions;
        missingModel = levels.all().keySet().stream()
                .filter(name -> !installed.containsKey(name))
                .min(Comparator.naturalOrder());
        Optional<String> refusal = levels.refusal(installed);
        refusal.ifPresent(faults::refused);
        return refusal;
    }

    /** Restores the state of one of these models. May be called from any thread. */
    public void restore(Model model, InputStream state) throws IOException {
        WatchedInput in = new WatchedInput(state);
        try {
            model.machine().restore(in);
        } catch (IOException | RuntimeException | LinkageError e) {
            if (!in.hasFailed()) {
                faults.restoreFailed(model.name(), e);
            }
            throw e;
        }
    }

    /**
     * Returns the name of a model that was missing at the last {@link #check}, if any. May be called from any thread.
     */
    public Optional<String> missingModel() {
        return missingModel;
    }

    void levelsChanged(VersionLevels levels, Predicate<String> isRecipient) {
        for (Model model : byTarget) {
            try {
                if (isRecipient.test(model.name())) {
                    model.machine().levelChanged(levels.level(model.name()));
                }
            } catch (RuntimeException e) {
                throw model.failure(e);
            }
        }
    }

    public List<Model> all() {
        return List.copyOf(Arrays.asList(byTarget));
    }

    /**
     * Returns the models that the group uses. The other state machines get nothing from the log and are in no snapshot,
     * so they are still empty when the group adds them.
     */
    public List<Model> enabled(VersionLevels levels) {
        return Stream.of(byTarget).filter(model -> levels.has(model.name())).toList();
    }

    /** Returns the model with the given target hash, or null if there is none. */
    @Nullable
    public Model at(int target) {
        for (Model model : byTarget) {
            if (model.target() == target) {
                return model;
            }
        }
        return null;
    }

    /** Adds a model's state machine, or replaces the state machine with the same name. */
    public void put(Model model) {
        set(Stream.concat(without(model.name()), Stream.of(model)));
    }

    public void remove(String name) {
        set(without(name));
    }

    private Stream<Model> without(String name) {
        return Stream.of(byTarget).filter(model -> !model.name().equals(name));
    }

    private void set(Stream<Model> models) {
        byTarget = models.sorted(Comparator.comparing(Model::name)).toArray(Model[]::new);
        versions = versionsOf(all());
    }

    void viewChanged(View view, Predicate<String> isRecipient) {
        for (Model model : byTarget) {
            try {
                if (isRecipient.test(model.name())) {
                    model.machine().viewChanged(view);
                }
            } catch (RuntimeException e) {
                throw model.failure(e);
            }
        }
    }

    public void tallied(Tally tally, long index, VersionLevels levels) {
        for (Model model : byTarget) {
            try {
                if (levels.has(model.name())) {
                    model.machine().tallied(tally, index);
                }
            } catch (RuntimeException e) {
                throw model.failure(e);
            }
        }
    }

    /** Notifies the model with the given target hash that one of its timers has expired. */
    public void alarm(int target, long token) {
        Model model = Objects.requireNonNull(at(target));
        try {
            model.machine().alarm(token);
        } catch (RuntimeException e) {
            throw model.failure(e);
        }
    }

    public void stop() {
        for (Model model : byTarget) {
            model.machine().stop();
        }
    }
}
