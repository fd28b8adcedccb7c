package org.consort.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class ReconcilerTest {

    private static final String APP = "app";

    private final MemoryHistory group = new MemoryHistory();
    private final SimulatedNode a = new SimulatedNode("a", group);
    private final SimulatedNode b = new SimulatedNode("b", group);

    @BeforeEach
    void both_nodes_start_with_the_same_file() {
        a.saveFile(APP, Map.of("x", "1", "y", "1"));
        b.saveFile(APP, Map.of("x", "1", "y", "1"));
        settle();
    }

    private void settle() {
        List.of(a, b, a).forEach(SimulatedNode::reconcile);
    }

    private void assertBothHave(Map<String, Object> values) {
        assertEquals(List.of(values, values), List.of(a.effective(APP), b.effective(APP)));
    }

    private static void assertReports(SimulatedNode node, String text) {
        assertTrue(node.problems().contains(text), node.problems());
    }

    @Test
    void an_edit_of_an_old_file_changes_only_the_edited_keys() {
        a.saveFile(APP, Map.of("x", "2", "y", "1"));
        settle();
        b.saveFile(APP, Map.of("x", "1", "z", "3"));
        assertEquals(Map.of("x", "2", "y", "1"), b.effective(APP));
        settle();

        assertBothHave(Map.of("x", "2", "z", "3"));
        assertEquals("", a.problems() + b.problems());
    }

    @Test
    void a_file_that_changed_while_the_node_was_down_is_reported_until_the_next_version() {
        b.files.put(APP, Map.of("x", "offline", "y", "1"));
        b.restart(true);
        settle();

        assertBothHave(Map.of("x", "1", "y", "1"));
        assertReports(b, "with other values for [x]");
        a.set(APP, "x", "2");
        settle();
        assertEquals("", b.problems());
    }

    @Test
    void a_node_that_restarts_without_its_group_has_the_last_version_and_keeps_its_open_edit() {
        a.set(APP, "x", "2");
        settle();
        b.isCutOff = true;
        b.set(APP, "y", "3");
        assertFalse(b.reconcile());
        b.restart(true);
        b.reconcile();

        assertEquals("2", b.read(APP).get("x"));
        assertReports(b, "this node's values of [app] wait");
        b.isCutOff = false;
        settle();
        assertBothHave(Map.of("x", "2", "y", "3"));
    }

    @Test
    void an_edit_at_a_cut_off_node_is_refused_if_the_group_has_changed_the_same_key() {
        b.saveFile(APP, Map.of("x", "late", "y", "late"));
        a.set(APP, "x", "2");
        settle();

        assertBothHave(Map.of("x", "2", "y", "1"));
        assertReports(b, "another member has changed [x]");
    }

    @Test
    void a_client_that_has_read_an_older_version_changes_only_its_own_keys() {
        Map<String, Object> session = b.karafEdit(APP);
        a.set(APP, "x", "2");
        settle();
        session.put("y", "3");
        b.karafUpdate(APP, session);
        settle();

        assertBothHave(Map.of("x", "2", "y", "3"));
    }

    @Test
    void karaf_commands_that_are_faster_than_the_group_build_on_each_other() {
        for (Map<String, Object> change : List.of(
                Map.<String, Object>of("x", "2"), Map.<String, Object>of("y", "2"), Map.<String, Object>of("x", "1"))) {
            Map<String, Object> session = b.karafEdit(APP);
            session.putAll(change);
            b.karafUpdate(APP, session);
        }
        settle();

        assertBothHave(Map.of("x", "1", "y", "2"));
    }

    @Test
    void a_removed_or_empty_file_leaves_the_configuration_as_it_is() {
        a.removeFile(APP);
        b.saveFile(APP, Map.of());
        settle();

        assertEquals(1, group.versions.size());
        assertEquals("1", a.read(APP).get("x"));
        assertReports(a, "config delete app");
        assertReports(b, "its file is empty");
    }

    @Test
    void a_secret_outlasts_an_empty_or_removed_file_and_a_file_that_returns_is_no_edit() {
        a.saveFile(APP, Map.of("x", "2", "password", "p"));
        settle();
        a.saveFile(APP, Map.of());
        settle();
        a.removeFile(APP);
        settle();
        assertEquals(Map.of("x", "2", "password", "p"), a.effective(APP));

        a.saveFile(APP, Map.of("x", "old"));
        settle();

        assertEquals(Map.of("x", "2"), b.effective(APP));
        assertReports(a, "with other values for [x]");
    }

    @Test
    void a_file_with_a_byte_order_mark_is_refused() {
        a.saveFile(APP, Map.of("\u00ef\u00bb\u00bfpass", "secret", "x", "2"));
        settle();

        assertBothHave(Map.of("x", "1", "y", "1"));
        assertReports(a, "byte order mark");
    }

    @Test
    void secrets_and_variables_stay_at_their_node_even_if_karaf_returns_them_resolved() {
        a.saveFile(APP, Map.of("x", "${env:X}", "y", "1", "db.Password", "p"));
        b.set(APP, "url", "$[secret:url]");
        settle();
        b.set(APP, "url", "resolved");
        b.set(APP, "x", "2");
        settle();

        assertEquals(Map.of("x", SimulatedNode.RESOLVED, "y", "1", "db.Password", "p"), a.effective(APP));
        assertEquals(Map.of("x", "2", "y", "1", "url", "resolved"), b.effective(APP));
        assertEquals(2, group.versions.size());
    }

    @Test
    void a_group_that_has_lost_its_state_gets_the_latest_copy_and_not_the_first() {
        a.set(APP, "x", "2");
        a.reconcile();
        group.versions.clear();
        b.restart(true);
        b.reconcile();
        a.reconcile();
        b.reconcile();

        assertBothHave(Map.of("x", "2", "y", "1"));
        assertEquals(List.of(1L, 2L, 4L), a.written, "a must not apply the stale seed, which is revision 3");
    }

    @Test
    void a_member_applies_each_version_unless_it_has_restarted() {
        for (int x = 2; x <= 5; x++) {
            a.set(APP, "x", x);
            a.reconcile();
            if (x == 3) {
                b.reconcile();
            }
        }
        b.restart(true);
        b.reconcile();

        assertEquals(List.of(1L, 2L, 3L, 5L), b.written);
    }

    @Test
    void a_version_that_cannot_be_applied_is_a_problem_until_a_retry_succeeds() {
        b.isReadOnly = true;
        a.set(APP, "x", "2");
        settle();

        assertReports(b, "the group's version can't be applied: read-only");
        b.isReadOnly = false;
        assertTrue(b.reconcile());
        assertEquals("2", b.read(APP).get("x"));
        assertEquals("", b.problems());
    }

    @Test
    void a_version_from_a_member_that_is_no_operator_is_not_applied() {
        group.at("stranger", () -> true)
                .append(APP, latest -> Optional.of(Version.after(latest, APP, Optional.empty())))
                .join();
        settle();

        assertBothHave(Map.of("x", "1", "y", "1"));
        assertReports(a, "'stranger' is not in this node's 'security.operators'");
    }

    @Test
    void values_that_cannot_be_stored_are_reported() {
        a.set(APP, "x", "x".repeat(Values.LIMIT_BYTES));
        b.set(APP, "x", "\ud800");
        settle();

        assertBothHave(Map.of("x", "1", "y", "1"));
        assertReports(a, "the limit is 262144");
        assertReports(b, "unpaired surrogate");
    }
}
