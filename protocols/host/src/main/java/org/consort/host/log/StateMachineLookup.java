package org.consort.host.log;

import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.consort.View;
import org.consort.host.wire.ModuleVersion;
import org.consort.spi.MalformedException;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.protocol.Tally;
import org.jspecify.annotations.Nullable;

/** The models' state machines of one incarnation, found by the target hash that entries carry. One machine can replace another. Group's thread. */
public final class StateMachineLookup {

    /** One model. */
    public record Model(String name, int target, StateMachine machine, ModelVersion version) {

        /** Wraps what the machine has thrown, so that it ends the member. A {@link MalformedException} would otherwise pass for a bad frame. */
        IllegalStateException failure(RuntimeException e) {
            return new IllegalStateException("model '" + name + "' threw " + e, e);
        }

        /** The same for an entry of the log. An operator needs its index to export the state before it. */
        IllegalStateException failure(RuntimeException e, long index) {
            return new IllegalStateException(failure(e).getMessage() + " (at log index " + index + ")", e);
        }

        Snapshot snapshot() {
            try {
                return machine.snapshot();
            } catch (MalformedException e) {
                throw failure(e);
            }
        }
    }

    private final int[] targets;
    private final Model[] byTarget;
    private volatile Map<String, WireVersion> versions;

    public StateMachineLookup(List<Model> all) {
        this.byTarget = all.toArray(new Model[0]);
        this.targets = all.stream().mapToInt(Model::target).toArray();
        this.versions = versionsOf(all);
    }

    private static Map<String, WireVersion> versionsOf(List<Model> models) {
        Map<String, WireVersion> all = new TreeMap<>(Map.of(ModuleVersion.HOST.name(), ModuleVersion.HOST.wire()));
        models.forEach(model -> all.put(model.name(), model.version().wire()));
        return Collections.unmodifiableMap(all);
    }

    /** The versions of the host and of these machines, sorted by name. Any thread. */
    public Map<String, WireVersion> versions() {
        return versions;
    }

    void levelsChanged(VersionLevels levels) {
        for (Model model : byTarget) {
            try {
                model.machine().levelChanged(Math.max(0, levels.level(model.name())));
            } catch (RuntimeException e) {
                throw model.failure(e);
            }
        }
    }

    public List<Model> all() {
        return List.copyOf(Arrays.asList(byTarget));
    }

    /** The model an entry is for; null if there is none. */
    @Nullable
    public Model at(int target) {
        for (int i = 0; i < targets.length; i++) {
            if (targets[i] == target) {
                return byTarget[i];
            }
        }
        return null;
    }

    public Model number(int slot) {
        return byTarget[slot];
    }

    /** Another machine serves this slot's model from now on. */
    public void replace(int slot, StateMachine machine, ModelVersion version) {
        Model before = byTarget[slot];
        byTarget[slot] = new Model(before.name(), before.target(), machine, version);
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

    public void tallied(Tally tally, long index) {
        for (Model model : byTarget) {
            try {
                model.machine().tallied(tally, index);
            } catch (RuntimeException e) {
                throw model.failure(e);
            }
        }
    }

    /** A timer of the model in this slot is due. */
    public void alarm(int slot, long token) {
        Model model = byTarget[slot];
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
