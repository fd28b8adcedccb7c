package org.consort.host.base.security;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.spi.Settings;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests what a node's security settings allow and forbid. */
class GroupSecurityTest {

    private static final String SECRET = " = 0123456789 0123456789 0123456789\n";

    @TempDir
    private Path folder;

    private Path file;

    @BeforeEach
    void make() throws IOException {
        file = Files.createFile(
                folder.resolve("secrets"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
    }

    /**
     * A stub transport whose port is either reachable from other machines or not. The tests never open a channel on it.
     */
    private record Port(boolean isExposed) implements Transport {
        @Override
        public String type() {
            return "tcp";
        }

        @Override
        public String address() {
            return "10.0.0.1:7400";
        }

        @Override
        public Channel open(ChannelRequest request, ChannelHandler handler) {
            throw new UnsupportedOperationException("a port without a network");
        }

        @Override
        public Statistics statistics() {
            return Statistics.NONE;
        }

        @Override
        public void close() {}
    }

    private void secrets(String... names) throws IOException {
        Files.writeString(file, String.join(SECRET, names) + SECRET);
    }

    private GroupSecurity read(String level, String... more) {
        Map<String, String> all = new HashMap<>(Map.of("security", level, "security.secrets", file.toString()));
        for (int i = 0; i < more.length; i += 2) {
            all.put(more[i], more[i + 1]);
        }
        return security(all);
    }

    private static GroupSecurity security(Map<String, String> settings) {
        return GroupSecurity.read("g", SecuritySettings.of(new Settings("group g", settings)), () -> {});
    }

    private static String refused(Map<String, String> settings) {
        return assertThrows(IllegalArgumentException.class, () -> security(settings))
                .getMessage();
    }

    @Test
    void invalid_security_settings_are_refused_with_a_message_that_says_how_to_fix_them() {
        assertTrue(refused(Map.of("security", "encrypted")).contains("set 'security.secrets'"));
        assertTrue(refused(Map.of("security.secrets", "secrets")).contains("set security=encrypted"));
        assertTrue(refused(Map.of("security", "encrypted:k1")).contains("none, authenticated, encrypted"));
        assertTrue(refused(Map.of("security.keystore", "a.p12")).contains("set 'tls.keystore'"));
        assertTrue(refused(Map.of("security.transition", "encrypted")).contains("not weaker than security=none"));
    }

    @Test
    void exposed_port_may_use_security_level_none_only_if_a_setting_allows_it() throws IOException {
        secrets("k1");
        Optional<String> why = read("none").refusal("tcp", new Port(true));
        assertTrue(why.orElseThrow().contains("10.0.0.1:7400") && why.get().contains("security.unprotected=true"));
        assertTrue(read("encrypted", "security.transition", "none")
                .refusal("tcp", new Port(true))
                .isPresent());
        assertEquals(Optional.empty(), read("none").refusal("tcp", new Port(false)));
        assertEquals(Optional.empty(), read("encrypted").refusal("tcp", new Port(true)));
        assertEquals(
                Optional.empty(), read("none", "security.unprotected", "true").refusal("tcp", new Port(true)));
    }

    @Test
    void changed_secrets_file_takes_effect_once_two_consecutive_reads_agree() throws IOException {
        secrets("k1");
        GroupSecurity security = read("encrypted");
        secrets("k2");
        security.refresh();
        secrets("k2", "k1");
        security.refresh();
        assertEquals(List.of("k1"), security.status(peer -> true).secrets());

        security.refresh();
        assertEquals(List.of("k2", "k1"), security.status(peer -> true).secrets());
    }

    @Test
    void invalid_secrets_file_leaves_the_previous_secrets_in_use_and_causes_a_warning_until_corrected()
            throws IOException {
        secrets("k1");
        GroupSecurity security = read("encrypted");
        Files.writeString(file, "nonsense");
        security.refresh();
        security.refresh();
        assertEquals(List.of("k1"), security.status(peer -> true).secrets());
        assertTrue(security.unappliedWarning().contains("line 1"), security.unappliedWarning());

        secrets("k1");
        security.refresh();
        security.refresh();
        assertEquals("", security.unappliedWarning());
    }

    @Test
    void only_stepwise_transitions_to_a_stronger_security_level_apply_without_a_rejoin() throws IOException {
        secrets("k1");
        SecuritySettings transition =
                read("encrypted", "security.transition", "none").settings();
        SecuritySettings strict = read("encrypted").settings();
        GroupSecurity security = read("none");

        assertFalse(security.tighten(strict));
        assertTrue(security.tighten(transition));
        assertFalse(security.transitionWarning().isEmpty());
        assertTrue(security.tighten(strict));
        assertFalse(security.tighten(transition));
        assertEquals("", security.transitionWarning());
    }

    @Test
    void changed_lists_of_operators_and_members_apply_without_a_rejoin() throws IOException {
        secrets("k1");
        GroupSecurity security = read("encrypted");

        assertTrue(security.tighten(read("encrypted", "security.operators", "a", "security.members", "a, b")
                .settings()));

        assertFalse(security.mayChange("b"));
        assertFalse(security.policy()
                .permits(new MemberId("x", 1), security.policy().preferred()));
    }

    @Test
    void only_operators_may_change_the_stack_if_any_operators_are_configured() throws IOException {
        secrets("k1");
        assertTrue(read("encrypted").mayChange("anybody"));
        GroupSecurity some = read("encrypted", "security.operators", " op1 , op2,");
        assertTrue(some.mayChange("op1") && some.mayChange("op2"));
        assertFalse(some.mayChange("op") || some.mayChange(""));
        assertTrue(some.onlyOperators("x").contains("op1"));
    }
}
