package org.consort.metrics;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.StackChangeResult;
import org.consort.commands.Extension;
import org.consort.testkit.transport.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MetricCatalogueTest {

    private static final Await AWAIT = Await.real(60_000);

    private static final String GROUP = "group=\"orders\"";

    /**
     * The metrics that the test's group does not have. The storage metrics exist only for groups with a log on disk,
     * the retransmission counter only for Aeron, the expiry only with TLS, and the count of problems only if there are
     * any.
     */
    private static final Set<String> ELSEWHERE = Set.of(
            "consort_node_problems",
            "consort_storage_log_bytes",
            "consort_storage_waiting_bytes",
            "consort_transport_retransmissions_total",
            "consort_transport_tls_expiry_timestamp_seconds");

    private SingleMemberGroup single;

    @BeforeEach
    void start() throws Exception {
        single = new SingleMemberGroup();
    }

    @AfterEach
    void stop() {
        single.close();
    }

    @Test
    void every_metric_has_a_value_from_the_start() throws Exception {
        PrometheusText read = single.scrape();
        Set<String> silent = PrometheusMetrics.names();
        silent.removeAll(read.types().keySet());
        assertEquals(ELSEWHERE, silent);
        assertEquals(1, read.value("consort_group_primary", GROUP));
        assertEquals(1, read.value("consort_group_members", GROUP));
        assertEquals(1, read.value("consort_group_state", "state=\"active\""));
        assertEquals(1, read.value("consort_group_stack_info", "protocol=\"quorum\""));
        assertEquals(7, read.value("consort_http_denied_requests_total", ""));
        AWAIT.until("it leads", () -> 1 == value("consort_group_leader", GROUP));
    }

    @Test
    void condition_metric_is_1_only_while_the_group_status_has_that_condition() {
        assertEquals(0, value("consort_group_condition", "condition=\"unavailable\""));

        single.group.leave().join();

        AWAIT.until("it has left", () -> 1 == value("consort_group_condition", "condition=\"unavailable\""));
        assertEquals(0, value("consort_group_condition", "condition=\"voter_missing\""));
    }

    @Test
    void extension_gauges_are_exported_unless_they_throw_or_reuse_a_name() {
        single.services.addExtension(new Extension() {
            @Override
            public String name() {
                return "shop";
            }

            @Override
            public List<Gauge> gauges() {
                return List.of(
                        new Gauge("shop_failing", "Fails.", "item", group -> {
                            throw new IllegalStateException("planted");
                        }),
                        new Gauge("consort_group_members", "Clashes.", "item", group -> Map.of("tea", 9.0)),
                        new Gauge("shop_stock", "Items in stock.", "item", group -> Map.of("tea", 42.0)));
            }
        });

        assertEquals(42, value("shop_stock", GROUP + ",item=\"tea\""));
        assertEquals(1, value("consort_group_members", GROUP));
    }

    @Test
    void delivered_messages_are_counted_and_their_latency_is_recorded() throws Exception {
        for (int i = 0; i < 3; i++) {
            Outcome<Receipt> outcome = Outcome.of(
                            single.group.submit(ByteBuffer.wrap("hello".getBytes(StandardCharsets.UTF_8))))
                    .get(60, TimeUnit.SECONDS);
            assertTrue(outcome instanceof Outcome.Done, outcome.toString());
        }
        PrometheusText read = single.scrape();
        double timed = read.value("consort_delivery_latency_seconds_count", GROUP);
        assertTrue(timed >= 3, "each was a block of its own: " + timed);
        assertEquals(timed, read.value("consort_delivery_latency_seconds_bucket", "le=\"+Inf\""));
        double seconds = read.value("consort_delivery_latency_seconds_sum", GROUP);
        assertTrue(seconds > 0 && seconds < 60, "in seconds: " + seconds);
        AWAIT.until("all are counted", () -> value("consort_delivered_messages_total", GROUP) >= 3);
        assertEquals(0, read.value("consort_delivery_gap_seconds", GROUP));
    }

    @Test
    void protocol_change_is_counted_and_its_pause_is_recorded() throws Exception {
        Outcome<StackChangeResult> outcome = Outcome.of(single.group.admin().changeStack(ProtocolStack.of("ring")))
                .get(60, TimeUnit.SECONDS);
        assertTrue(outcome instanceof Outcome.Done, outcome.toString());
        AWAIT.until("the pause is known", () -> 1 == value("consort_stack_pause_seconds_count", GROUP));
        assertEquals(1, value("consort_stack_changes_total", GROUP));
        assertEquals(1, value("consort_group_stack_info", "protocol=\"ring\""));
    }

    private double value(String name, String label) {
        try {
            return single.scrape().value(name, label);
        } catch (java.io.IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
    }
}
