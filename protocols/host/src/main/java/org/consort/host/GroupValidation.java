package org.consort.host;

import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.kernel.context.HostSettings;
import org.consort.host.kernel.modules.ModuleRegistry;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;

/**
 * A group's settings, validated against the modules of a node. Each setting must belong to the host, to the configured
 * protocol, or to a model that the node may use. Plain JVMs, containers and the doctor all use this validation.
 *
 * @param host the host's own settings
 * @param models the models that the node may use, sorted by name
 */
record GroupValidation(HostSettings host, List<ModelFactory> models) {

    /** Finds text after a seed's port, or a setting that a backslash has joined to the seeds. */
    private static final Pattern NOT_ONE_SEED = Pattern.compile(":[0-9]+[\\s;]|^[\\w.]+\\s*=");

    /**
     * Validates all settings except those of the models, which a model validates when it is created. The protocol's
     * settings are validated if the protocol is installed.
     *
     * @param own the application's own models
     * @throws IllegalArgumentException if a setting is unknown or invalid, or would have no effect
     */
    static GroupValidation of(GroupSettings group, ModuleRegistry modules, List<ModelFactory> own) {
        Map<String, ModelFactory> models = new TreeMap<>();
        modules.abstractions().forEach(factory -> models.putIfAbsent(factory.name(), factory));
        List<String> prefixes = new ArrayList<>(modules.protocolTypes());
        prefixes.add(group.protocol());
        prefixes.addAll(models.keySet());
        own.forEach(factory -> prefixes.add(factory.name()));
        HostSettings host = HostSettings.of(group, prefixes);
        checkSeeds(group);

        List<String> unused = new ArrayList<>();
        if (!host.abstractions().isEmpty()) {
            requireInstalled(group, host.abstractions(), models.keySet());
            unused.addAll(models.keySet());
            models.keySet().retainAll(host.abstractions());
        }
        own.forEach(factory -> models.put(factory.name(), factory));
        unused.removeAll(models.keySet());
        for (String model : unused) {
            refuseSettingsOf(group, model, "'abstractions' does not list '" + model + "'. List that model");
        }
        for (String type : modules.protocolTypes()) {
            if (!type.equals(group.protocol())) {
                refuseSettingsOf(group, type, "the protocol is " + group.protocol() + ". Set protocol = " + type);
            }
        }
        modules.protocol(group.protocol())
                .ifPresent(preferred ->
                        modules.useFirstThatWorks(preferred, protocol -> checkProtocol(group, host, protocol)));
        return new GroupValidation(host, List.copyOf(models.values()));
    }

    /**
     * Validates all settings, without joining the group.
     *
     * @throws IllegalArgumentException as {@link #of} does, or if the protocol is not installed
     */
    static void checkAll(GroupSettings written, ModuleRegistry modules) {
        GroupSettings group = written.protocol(modules.protocolType(written.protocol()));
        requireProtocol(group, modules);
        // A model must not call its group while it is created, so no real group is needed.
        Group absent = (Group) Proxy.newProxyInstance(
                Group.class.getClassLoader(), new Class<?>[] {Group.class}, (proxy, method, arguments) -> {
                    throw new IllegalStateException("a model has called Group." + method.getName() + " too early");
                });
        of(group, modules, List.of()).checkModels(group, absent);
    }

    /** Lets each model validate its settings. */
    void checkModels(GroupSettings settings, Group group) {
        models.forEach(model -> model.create(settingsOf(settings, model.name()), group));
    }

    /**
     * Checks that the configured protocol is installed.
     *
     * @throws IllegalArgumentException if it is not
     */
    static void requireProtocol(GroupSettings group, ModuleRegistry modules) {
        if (modules.protocol(group.protocol()).isEmpty()) {
            throw new IllegalArgumentException("group " + group.name() + ": there is no protocol '" + group.protocol()
                    + "'; the installed protocols are " + modules.protocolTypes()
                    + ". If the name is correct, its module is missing");
        }
    }

    /** Returns the settings of a protocol or a model, without their prefix. */
    static Settings settingsOf(GroupSettings group, String module) {
        return new Settings("group " + group.name(), group.settings()).under(module);
    }

    private static void checkSeeds(GroupSettings group) {
        for (String seed : group.seeds()) {
            if (NOT_ONE_SEED.matcher(seed).find()) {
                throw new IllegalArgumentException("group " + group.name() + ": seed '" + seed
                        + "' is not one address: separate the seeds with commas");
            }
        }
    }

    private static void requireInstalled(GroupSettings group, List<String> listed, Collection<String> installed) {
        for (String name : listed) {
            if (!installed.contains(name)) {
                throw new IllegalArgumentException("group " + group.name() + ": there is no model '" + name
                        + "'; the installed models are " + installed);
            }
        }
    }

    private static void refuseSettingsOf(GroupSettings group, String module, String reasonAndRemedy) {
        TreeSet<String> keys = new TreeSet<>(settingsOf(group, module).values().keySet());
        if (!keys.isEmpty()) {
            throw new IllegalArgumentException("group " + group.name() + ": the setting '" + module + "." + keys.first()
                    + "' has no effect, because " + reasonAndRemedy + ", or remove all settings " + module + ".*");
        }
    }

    /**
     * Checks that this node could bootstrap the group with the given protocol settings. A typing error is thus found
     * now, and not only when all other nodes are down and this node has to bootstrap the group.
     */
    private static void checkProtocol(GroupSettings group, HostSettings host, ProtocolFactory protocol) {
        Member bootstrapNode = new Member(0, new MemberId("first", 1), Map.of(), Map.of());
        protocol.validate(
                settingsOf(group, group.protocol()),
                new View(1, 1, 1, host.policy(), host.staticMembers(), 1, List.of(bootstrapNode)));
    }
}
