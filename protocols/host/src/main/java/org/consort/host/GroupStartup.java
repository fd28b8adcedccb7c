package org.consort.host;

import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.GroupSettings;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.models.GroupModels;
import org.consort.host.modules.ModuleRegistry;
import org.consort.host.security.SecurityLevel;
import org.consort.spi.Settings;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.ChannelRequest;

/** Derives a group's stack, channels and models from its configuration, and collects its statistics. */
final class GroupStartup {

    private static final int FRAME_LIMIT_BYTES = 1 << 20;

    private GroupStartup() {}

    /**
     * Finds the configured protocol. Without it, its settings would seem to be unknown.
     *
     * @throws IllegalArgumentException if it is not installed
     */
    static ProtocolFactory protocol(GroupSettings asked, ModuleRegistry modules) {
        return modules.protocol(asked.protocol())
                .orElseThrow(() -> new IllegalArgumentException("group " + asked.name() + ": there is no protocol '"
                        + asked.protocol() + "'; installed are " + modules.protocolTypes()
                        + ". If the name is right, its module is missing"));
    }

    /**
     * Checks that this node could found the group, so that a typing error is found now, and not when all other nodes
     * are down.
     *
     * @throws IllegalArgumentException if the protocol refuses its settings
     */
    static void checkProtocol(GroupSettings asked, HostSettings checked, ProtocolFactory factory) {
        Member founder = new Member(0, new MemberId("founder", 1), Map.of(), Map.of());
        factory.validate(
                protocolSettings(asked),
                new View(1, 1, 1, checked.policy(), checked.staticMembers(), 1, List.of(founder)));
    }

    /** The stack with which this node would found the group. */
    static ProtocolStack stack(GroupContext host) {
        GroupSettings asked = host.asked();
        return new ProtocolStack(
                asked.protocol(), host.path(), protocolSettings(asked).values());
    }

    private static Settings protocolSettings(GroupSettings asked) {
        return new Settings("group " + asked.name(), asked.settings()).under(asked.protocol());
    }

    /** How channels of the group are opened. */
    static ChannelRequest channel(GroupContext host, MemberId self) {
        return new ChannelRequest(
                host.asked().name(),
                self,
                FRAME_LIMIT_BYTES,
                host.settings().timing().heartbeatNanos());
    }

    /**
     * Creates the API objects of the models, which users hold.
     *
     * @throws RuntimeException if a model refuses its settings; the group's threads are closed then
     */
    static GroupModels models(HostedGroup group, GroupContext host) {
        try {
            Settings settings =
                    new Settings("group " + host.asked().name(), host.asked().settings());
            return GroupModels.of(host.modules().takeAbstractions(), settings, group);
        } catch (RuntimeException e) {
            host.executors().close();
            throw e;
        }
    }

    /** The group's statistics, as names and values. */
    static Map<String, String> statistics(
            HostedGroup group, GroupContext host, Map<String, String> ofProtocol, Optional<View> view) {
        Map<String, String> all = new TreeMap<>(ofProtocol);
        host.describe(all);
        group.local().ifPresent(local -> {
            local.describe(all);
            all.put("blocked.ms", String.valueOf(group.blocked.millis(local.now())));
        });
        all.put("state", group.state().name().toLowerCase(Locale.ROOT));
        all.put("retained.index", String.valueOf(group.retained.index()));
        if (group.retained.index() > 0) {
            all.put("last.copy", "true");
        }
        all.put("epoch", String.valueOf(group.epoch()));
        all.put("stack", group.stack().toString());
        all.put("view.number", String.valueOf(view.map(View::number).orElse(0L)));
        all.put("view.members", String.valueOf(view.map(View::size).orElse(0)));
        all.put("transport", SecurityLevel.transport(group.transport()));
        all.put("security", SecurityLevel.security(group.transport()));
        return all;
    }
}
