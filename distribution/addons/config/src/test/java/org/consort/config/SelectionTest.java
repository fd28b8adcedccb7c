package org.consort.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Map;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class SelectionTest {

    private final Selection selection = new Selection(Map.of(
            "pids", "org.*, shop, pool~one, org.ops4j.pax.logging",
            "local.keys", "node.*",
            "shared.keys", "password.length"));

    @ParameterizedTest
    @CsvSource({
        "shop, true",
        "shop~eu, true",
        "shop.admin, false",
        "pool~one, true",
        "pool~two, false",
        "org.example, true",
        "org.ops4j.pax.logging, true",
        "org.ops4j.pax.web, false",
        "org.apache.karaf.shell, false",
        "org.consort.node, false",
        "org.consort.group~main, false",
        "org.consort.config, false"
    })
    void only_named_pids_are_shared_and_no_wildcard_selects_those_of_the_container(String pid, boolean isShared) {
        assertEquals(isShared, selection.sharesPid(pid));
    }

    @ParameterizedTest
    @CsvSource({
        "db.PASSWORD, true",
        "apiToken, true",
        "tls.key, true",
        ".x, true",
        "node.id, true",
        "nodes, false",
        "password.length, false",
        "monkey, false"
    })
    void secret_private_and_listed_keys_are_local(String key, boolean isLocal) {
        assertEquals(isLocal, selection.isLocalKey(key));
    }

    @ParameterizedTest
    @CsvSource({
        "pids, *",
        "pids, a b",
        "pids, a*b",
        "pids, org.consort.node",
        "pids, org.apache.karaf.*",
        "pids, ''",
        "pid, a",
        "topics, *",
        "topics, com.example"
    })
    void unsafe_or_mistyped_settings_are_refused(String key, String value) {
        assertThrows(IllegalArgumentException.class, () -> new Selection(Map.of(key, value)));
    }
}
