package org.consort.host.models;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiFunction;
import org.consort.Group;
import org.consort.host.log.StateMachineLookup;
import org.consort.host.wire.ModuleVersion;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * The APIs of a group's models. They stay valid for as long as the group exists, across incarnations of the member and
 * versions of the models. Any thread.
 */
public final class GroupModels {

    private final List<ModelSlot> slots;

    private GroupModels(List<ModelSlot> slots) {
        this.slots = List.copyOf(slots);
    }

    /**
     * Creates the models of a group.
     *
     * @throws IllegalArgumentException if a model refuses its settings
     */
    public static GroupModels of(List<ModelFactory> factories, Settings settings, Group group) {
        List<ModelSlot> slots = new ArrayList<>();
        for (ModelFactory factory : factories) {
            slots.add(new ModelSlot(slots.size(), factory, settings.under(factory.name()), group));
        }
        return new GroupModels(slots);
    }

    /** The API object of this type. */
    public Optional<Object> api(Class<?> type) {
        return slots.stream()
                .filter(slot -> slot.type().equals(type))
                .map(ModelSlot::api)
                .findFirst();
    }

    /** The API objects, by type. */
    public Map<Class<?>, Object> apis() {
        Map<Class<?>, Object> all = new LinkedHashMap<>();
        slots.forEach(slot -> all.put(slot.type(), slot.api()));
        return all;
    }

    public List<String> names() {
        return slots.stream().map(ModelSlot::name).toList();
    }

    /** The name and the wire version of each model. */
    public List<String> versions() {
        return slots.stream()
                .map(slot -> new ModuleVersion(slot.name(), slot.wireVersion()).toString())
                .toList();
    }

    /** The slot that has this version of a model now. */
    public Optional<ModelSlot> slotOf(ModelFactory present) {
        return slots.stream().filter(slot -> slot.isOf(present)).findFirst();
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
                .filter(slot -> slot.model().isEmpty())
                .map(ModelSlot::name)
                .toList();
    }

    /** Creates the state machines of one incarnation, in the state before any entry, with a stand-in for each missing model. Group's thread. */
    public StateMachineLookup machines(BiFunction<Integer, Integer, StateMachineContext> contexts) {
        List<StateMachineLookup.Model> machines = new ArrayList<>();
        for (ModelSlot slot : slots) {
            StateMachineContext context = contexts.apply(slot.number(), slot.target());
            StateMachine machine =
                    slot.model().map(model -> model.machine(context)).orElseGet(() -> new ModelStandIn(() -> {}));
            machines.add(new StateMachineLookup.Model(slot.name(), slot.target(), machine, slot.version()));
        }
        return new StateMachineLookup(machines);
    }
}
