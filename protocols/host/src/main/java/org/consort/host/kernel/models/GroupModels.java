package org.consort.host.kernel.models;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.consort.Group;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.kernel.log.ModelStandIn;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachineContext;

/**
 * The APIs of a group's models. They stay valid for as long as the group exists, across incarnations of the member and
 * versions of the models. Any thread.
 */
public final class GroupModels {

    private final List<ModelSlot> slots = new CopyOnWriteArrayList<>();
    private final Settings settings;
    private final Group group;
    private volatile Runnable onChange = () -> {};
    private volatile Optional<String> missingModel = Optional.empty();

    private GroupModels(Settings settings, Group group) {
        this.settings = settings;
        this.group = group;
    }

    /**
     * Creates the models of a group.
     *
     * @throws IllegalArgumentException if a model refuses its settings
     */
    public static GroupModels of(List<ModelFactory> factories, Settings settings, Group group) {
        GroupModels models = new GroupModels(settings, group);
        factories.forEach(factory -> models.install(factory).setEnabled(true));
        return models;
    }

    /**
     * Creates a model that the group does not have yet. Calls must not overlap.
     *
     * @throws IllegalArgumentException if it refuses its settings
     */
    public ModelSlot install(ModelFactory factory) {
        Optional<ModelSlot> earlier = slot(factory.name());
        if (earlier.isPresent() && earlier.get().isCompatibleWith(factory)) {
            earlier.get().enter(factory);
            earlier.get().serve();
            return earlier.get();
        }
        int number = earlier.map(ModelSlot::number).orElse(slots.size());
        ModelSlot slot = new ModelSlot(number, factory, settings.under(factory.name()), group);
        earlier.ifPresentOrElse(old -> slots.set(number, slot), () -> slots.add(slot));
        return slot;
    }

    /** Sets the action that runs on the group's thread when {@link #apis} may have changed. */
    public void onChange(Runnable action) {
        onChange = action;
    }

    /** The model that the last member to end has found in a log or a snapshot, and did not have. */
    public Optional<String> missingModel() {
        return missingModel;
    }

    public void setMissingModel(Optional<String> model) {
        missingModel = model;
    }

    void changed() {
        onChange.run();
    }

    public List<ModelSlot> slots() {
        return slots;
    }

    /** The API object of this type. */
    public Optional<Object> api(Class<?> type) {
        return slots.stream()
                .filter(slot -> slot.type().equals(type))
                .map(ModelSlot::api)
                .findFirst();
    }

    /** The API objects of the group's models, by type. */
    public Map<Class<?>, Object> apis() {
        Map<Class<?>, Object> all = new LinkedHashMap<>();
        slots.stream().filter(ModelSlot::isEnabled).forEach(slot -> all.put(slot.type(), slot.api()));
        return all;
    }

    /** The name and the wire version of each of the group's models. */
    public List<String> versions() {
        return slots.stream()
                .filter(ModelSlot::isEnabled)
                .map(slot -> new ModuleVersion(slot.name(), slot.wireVersion()).toString())
                .toList();
    }

    ModelSlot slot(int number) {
        return slots.get(number);
    }

    /** The slot of a model. */
    public Optional<ModelSlot> slot(String name) {
        return slots.stream().filter(slot -> slot.name().equals(name)).findFirst();
    }

    /** Names of the models that are missing while their bundles are updated: without them, no incarnation can start. */
    public List<String> absent() {
        return slots.stream()
                .filter(slot -> slot.isEnabled() && slot.model().isEmpty())
                .map(ModelSlot::name)
                .toList();
    }

    /**
     * Creates the state machines of one incarnation, in the state before any entry, with a stand-in for each missing
     * model of the group. Group's thread.
     */
    public StateMachineLookup machines(BiFunction<Integer, Integer, StateMachineContext> contexts) {
        List<StateMachineLookup.Model> machines = new ArrayList<>();
        for (ModelSlot slot : slots) {
            StateMachineContext context = contexts.apply(slot.number(), slot.target());
            slot.model()
                    .map(model -> model.machine(context))
                    .or(() -> slot.isEnabled()
                            ? Optional.of(new ModelStandIn(Optional.empty(), () -> {}))
                            : Optional.empty())
                    .ifPresent(machine -> machines.add(slot.with(machine)));
        }
        return new StateMachineLookup(machines);
    }

    /** Whether a setting replaces the memory budget for the state of the model in this slot. */
    public boolean hasOwnLimit(int slot) {
        return settings.values().containsKey(slots.get(slot).name() + ".limit.bytes");
    }
}
