package org.consort.metrics;

import static org.consort.metrics.Metric.counter;
import static org.consort.metrics.Metric.gauge;
import static org.consort.metrics.Metric.histogram;

import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot;
import io.prometheus.metrics.model.snapshots.InfoSnapshot.InfoDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.consort.Group;

/** All metrics of a node. */
final class MetricCatalogue {

    private static final List<Metric> OF_GROUPS = List.of(
            gauge(
                    "consort_group_view_number",
                    "view.number",
                    "Number of the view that was installed last; equal at all members that are in contact."),
            gauge("consort_group_members", "view.members", "Members of that view."),
            gauge("consort_group_epoch", "epoch", "Epoch of the log: grows with each change of the stack."),
            gauge(
                    "consort_group_primary",
                    "primary",
                    "1 if this node is in the group and the group can go on here, else 0."),
            gauge("consort_group_leader", "leads", "1 if this node decides the order of messages, else 0."),
            counter(
                    "consort_group_leader_changes",
                    "leader.changes",
                    "How often another member than before was seen to decide the order, looked at once a second."),
            counter("consort_group_rejoins", "lives.ended", "How often this node fell out of the group and came back."),
            counter(
                    "consort_group_ejections",
                    "ejections",
                    "Members that were sent away since their state could not be trusted."),
            counter("consort_group_forced", "forced", "How often the group was forced to go on by an operator."),
            counter(
                    "consort_group_divergences",
                    "divergences",
                    "How often this node had ordered what the group had not, and gave way."),
            counter(
                    "consort_group_suspicions",
                    "suspicions",
                    "How often this node took another for gone since it was silent."),
            counter(
                    "consort_group_pauses",
                    "pauses.own",
                    "How often this process stood still: garbage collection, swapping, a stopped or starved machine."),
            counter(
                            "consort_group_blocked_seconds",
                            "blocked.ms",
                            "For how long this node was in the group and the group could not go on.")
                    .ofMillis(),
            gauge(
                            "consort_group_thread_silent_seconds",
                            "thread.silent.ms",
                            "Since when the group's thread has done nothing.")
                    .ofMillis(),
            histogram(
                    "consort_delivery_latency_seconds",
                    "delivery.latency",
                    "From a submission at this node to its delivery here; of each block of messages, the one that waited longest."),
            gauge(
                            "consort_delivery_gap_seconds",
                            "inbox.waits.ms",
                            "How long the oldest submission without an outcome has waited by now.")
                    .ofMillis(),
            counter("consort_delivered_messages", "entries", "Messages delivered here."),
            counter("consort_delivered_blocks", "blocks", "Blocks of messages delivered here."),
            counter("consort_delivered_bytes", "bytes", "Bytes delivered here."),
            counter(
                    "consort_stack_changes",
                    "stack.changes",
                    "How often the group went on with another protocol, transport or security level."),
            histogram(
                    "consort_stack_pause_seconds",
                    "stack.pause",
                    "For how long a change of the stack held deliveries up here."),
            gauge("consort_inbox_messages", "inbox.entries", "Submissions that wait for the group's thread."),
            gauge("consort_inbox_bytes", "inbox.bytes", "Memory of submissions that are not delivered yet."),
            counter(
                    "consort_inbox_refusals",
                    "inbox.busy",
                    "Submissions answered with BUSY since this node last joined."),
            gauge("consort_window_bytes", "protocol.window.bytes", "Bytes that this node may have under way."),
            gauge(
                    "consort_credits_bytes",
                    "protocol.credits.bytes",
                    "Bytes that this node may put under way now, before it has to wait for the group."),
            counter(
                    "consort_resent_blocks",
                    "protocol.resent.blocks",
                    "Blocks that this node had to send once more since the view, or the leader's term, began."),
            gauge("consort_callbacks_waiting", "callbacks.queued", "Tasks that wait for the application's callbacks."),
            gauge("consort_callbacks_bytes", "callbacks.bytes", "Memory that they hold."),
            counter(
                    "consort_callbacks_lags",
                    "slow.notices",
                    "How often the group was asked to wait for this node's callbacks."),
            histogram(
                    "consort_storage_fsync_seconds", "storage.fsync", "How long the disk took to make records stable."),
            gauge(
                    "consort_storage_log_bytes",
                    "storage.log.bytes",
                    "Length of the log on disk since the last snapshot."),
            gauge("consort_storage_waiting_bytes", "storage.waiting.bytes", "Bytes of it that are not stable yet."),
            gauge("consort_storage_failing", "storage.fails", "1 if the disk fails, else 0."),
            counter(
                    "consort_state_transfer_sent_bytes",
                    "transfer.sent.bytes",
                    "Bytes of the group's state sent to nodes that join."),
            counter(
                    "consort_state_transfer_received_bytes",
                    "transfer.received.bytes",
                    "Bytes of the group's state received."),
            counter("consort_bad_frames", "frames.bad", "Frames of members that made no sense."),
            counter(
                    "consort_forged_frames",
                    "frames.forged",
                    "Frames and crash reports of protected groups that their sender had not sealed."));

    private static final List<Metric> OF_TRANSPORTS = List.of(
            counter("consort_transport_received_frames", "frames.in", "Frames received."),
            counter("consort_transport_received_bytes", "bytes.in", "Bytes received."),
            counter("consort_transport_sent_frames", "frames.out", "Frames sent."),
            counter("consort_transport_sent_bytes", "bytes.out", "Bytes sent."),
            counter("consort_transport_busy_offers", "offers.busy", "Frames that a full link did not take."),
            counter("consort_transport_broken_links", "links.broken", "Links that broke."),
            counter("consort_transport_crash_evidence", "evidence", "Deaths of members that were proven."),
            counter("consort_transport_crash_reports", "reports", "Deaths of members that another process reported."),
            counter("consort_transport_bad_frames", "frames.bad", "Frames that made no sense, whoever sent them."),
            counter("consort_transport_bad_handshakes", "handshakes.bad", "Connections that did not say who they are."),
            counter(
                    "consort_transport_refused_handshakes",
                    "handshakes.refused",
                    "Connections for a group or member that is not here."),
            counter(
                    "consort_transport_denied_handshakes",
                    "handshakes.denied",
                    "Connections refused for security: a wrong secret or certificate, or none."),
            counter(
                    "consort_transport_retransmissions",
                    "retransmits.sent",
                    "Messages sent once more since the network lost them; of Aeron only."),
            gauge("consort_transport_memory_bytes", "memory.direct.bytes", "Memory of network buffers."));

    private MetricCatalogue() {}

    /** The names of all metrics but those of the JVM, as Prometheus shows them. */
    static Set<String> names() {
        Set<String> names = new TreeSet<>(
                Set.of("consort_group_stack_info", "consort_group_state", "consort_http_denied_requests_total"));
        Stream.concat(OF_GROUPS.stream(), OF_TRANSPORTS.stream())
                .forEach(metric -> names.add(metric.name() + (metric.kind() == Metric.Kind.COUNTER ? "_total" : "")));
        return names;
    }

    static MetricSnapshots read(MonitoredNode node) {
        List<StatisticsSample> groups =
                node.groups().stream().map(StatisticsSample::by).toList();
        List<StatisticsSample> transports = node.transports().entrySet().stream()
                .map(each -> new StatisticsSample(each.getValue(), each.getKey().statistics()))
                .toList();
        List<MetricSnapshot> all = new ArrayList<>(JvmMetrics.read());
        OF_GROUPS.forEach(metric -> all.add(metric.of(groups, "group")));
        OF_TRANSPORTS.forEach(metric -> all.add(metric.of(transports, "transport")));
        all.add(stacks(groups));
        all.add(states(groups));
        all.add(CounterSnapshot.builder()
                .name("consort_http_denied_requests")
                .help(
                        "HTTP requests that were denied access: no valid token, too few rights, or the page of another server.")
                .dataPoint(CounterDataPointSnapshot.builder()
                        .value(node.denials().stream()
                                .mapToLong(LongSupplier::getAsLong)
                                .sum())
                        .build())
                .build());
        return new MetricSnapshots(all);
    }

    /**
     * Labels that can change are on a separate metric, to be joined with the others, so that the series of a counter
     * continues when the protocol changes.
     */
    private static MetricSnapshot stacks(List<StatisticsSample> groups) {
        InfoSnapshot.Builder info =
                InfoSnapshot.builder().name("consort_group_stack").help("What the group runs on.");
        groups.forEach(group -> info.dataPoint(InfoDataPointSnapshot.builder()
                .labels(Labels.of(
                        "group", group.name(),
                        "protocol", group.text("protocol"),
                        "transport", group.text("transport"),
                        "security", group.text("security")))
                .build()));
        return info.build();
    }

    private static MetricSnapshot states(List<StatisticsSample> groups) {
        GaugeSnapshot.Builder gauge = GaugeSnapshot.builder()
                .name("consort_group_state")
                .help("1 for the state that this node is in, 0 for the others.");
        for (StatisticsSample group : groups) {
            for (Group.State state : Group.State.values()) {
                String name = state.name().toLowerCase(Locale.ROOT);
                gauge.dataPoint(GaugeDataPointSnapshot.builder()
                        .value(name.equals(group.text("state")) ? 1 : 0)
                        .labels(Labels.of("group", group.name(), "state", name))
                        .build());
            }
        }
        return gauge.build();
    }
}
