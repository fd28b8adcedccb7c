package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.ConsortNode;
import org.consort.host.kernel.modules.WorkingModules.Rejection;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.InterceptedProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a node uses the highest version of a module that works. */
class ModuleFallbackTest extends Scenarios {

    private record OtherWire(ProtocolFactory real) implements ProtocolFactory {
        @Override
        public String type() {
            return real.type();
        }

        @Override
        public WireVersion wire() {
            return new WireVersion(9, 0);
        }

        @Override
        public void validate(Settings settings, View view) {
            real.validate(settings, view);
        }

        @Override
        public Protocol create(Settings settings, MemberId self, ProtocolContext context) {
            return real.create(settings, self, context);
        }
    }

    /** Returns a faulty module. The fault is the kind of module, and the method that throws or the word "wire". */
    private Object faulty(String fault) {
        String method = fault.split(" ")[1];
        if (fault.startsWith("protocol")) {
            return method.equals("wire")
                    ? new OtherWire(cluster.factory())
                    : new InterceptedProtocol(protocol, cluster.factory(), (node, called) -> {
                        if (called.equals(method)) {
                            throw new IllegalStateException("planted");
                        }
                    });
        }
        HistoryModel.Factory model = new HistoryModel.Factory();
        model.failsIn = method;
        model.wire = method.equals("wire") ? new WireVersion(9, 0) : model.wire;
        return model;
    }

    private void assertServesWithout(Object faulty, String name, String... members) {
        cluster.await("the rejection", () -> !rejections(name).isEmpty());
        cluster.run(500);
        cluster.awaitTogether(members);
        cluster.submit(name, "after " + name);
        assertTrue(cluster.history(name).entries.containsAll(List.of("kept", "after " + name)));
        assertEquals(
                List.of(faulty),
                rejections(name).stream()
                        .filter(Rejection::isReplaced)
                        .map(Rejection::module)
                        .toList());
    }

    private List<Rejection> rejections(String name) {
        return cluster.node(name).rejectedModules("orders");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "model create",
                "model machine",
                "model restore",
                "model viewChanged",
                "model wire",
                "protocol validate",
                "protocol wire"
            })
    void member_stays_in_its_view_if_a_higher_version_fails_before_it_runs(String fault) {
        cluster.startAll("a", "b");
        cluster.submit("a", "kept");
        MemberId before = cluster.group("a").self();
        Object faulty = faulty(fault);

        cluster.install("a", faulty);

        assertServesWithout(faulty, "a", "a", "b");
        assertEquals(before, cluster.group("a").self());
    }

    @ParameterizedTest
    @ValueSource(strings = {"model restore", "protocol create", "protocol start", "protocol flush"})
    void state_survives_a_higher_version_that_fails_at_all_members(String fault) {
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "kept");
        Object faulty = faulty(fault);

        cluster.groups.forEach((name, group) -> {
            cluster.jvm(name).install(faulty);
            ConsortNode.reconcileModules(group);
        });

        assertServesWithout(faulty, "a", "a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "model create",
                "model machine",
                "model restore",
                "model wire",
                "protocol validate",
                "protocol start",
                "protocol wire"
            })
    void node_that_starts_with_a_faulty_higher_version_joins_with_the_lower_one(String fault) {
        cluster.startAll("a", "b");
        cluster.submit("a", "kept");
        Object faulty = faulty(fault);
        if (faulty instanceof HistoryModel.Factory model) {
            cluster.extraModels = List.of(model);
        } else {
            cluster.extraProtocols = List.of((ProtocolFactory) faulty);
        }

        cluster.start("c");

        assertServesWithout(faulty, "c", "a", "b", "c");
    }

    @ParameterizedTest
    @ValueSource(strings = {"model restore", "model wire"})
    void last_member_continues_its_kept_state_with_the_lower_version(String fault) {
        cluster.seeds("a");
        cluster.startAll("a");
        cluster.submit("a", "kept");
        cluster.node("a").suspend();
        cluster.run(1000);
        Object faulty = faulty(fault);
        cluster.jvm("a").install(faulty);

        cluster.reopen("a");

        assertServesWithout(faulty, "a", "a");
    }

    @Test
    void protocol_that_has_recovered_from_a_failure_can_replace_a_higher_version() {
        AtomicBoolean fails = new AtomicBoolean();
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "kept");
        cluster.uninstall("a", cluster.jvm("a").module(Fault.Part.PROTOCOL, protocol));
        cluster.install("a", new InterceptedProtocol(protocol, cluster.factory(), (node, called) -> {
            if (called.equals("flush") && fails.getAndSet(false)) {
                throw new IllegalStateException("planted");
            }
        }));
        fails.set(true);
        cluster.await("the failure", () -> !rejections("a").isEmpty());
        cluster.await("the recovery", () -> rejections("a").isEmpty());
        cluster.awaitTogether("a", "b", "c");
        Object faulty = faulty("protocol start");

        cluster.install("a", faulty);

        assertServesWithout(faulty, "a", "a", "b", "c");
    }

    @Test
    void setting_that_all_versions_refuse_is_no_fault_of_theirs() {
        cluster.extraModels = List.of(new HistoryModel.Factory());
        cluster.settings = cluster.settings.with("history.typo", "1");

        assertThrows(IllegalArgumentException.class, () -> cluster.start("a"));

        assertEquals(List.of(), rejections("a"));
    }
}
