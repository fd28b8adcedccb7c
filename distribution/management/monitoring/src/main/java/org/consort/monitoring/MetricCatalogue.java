package org.consort.monitoring;

import static org.consort.monitoring.Metric.counter;
import static org.consort.monitoring.Metric.gauge;
import static org.consort.monitoring.Metric.histogram;

import java.util.List;
import java.util.stream.Stream;
import org.consort.Group;

/** The metrics of groups and transports. */
public final class MetricCatalogue {

    /**
     * The state of this node in a group. The metric has the label {@code group}, and a series for each value of the
     * label {@code state}.
     */
    public static final Metric STATE =
            gauge("consort_group_state", "state", "1 for this node's current state, 0 for the other states.");

    /**
     * The conditions that this node reports for a group. The metric has the label {@code group}, and a series for each
     * of the {@link #CONDITION_KINDS} in the label {@code condition}.
     */
    public static final Metric CONDITION =
            gauge("consort_group_condition", "condition", "1 if this node reports the condition, 0 otherwise.");

    /** The names of all kinds of conditions, in lower case. */
    public static final List<String> CONDITION_KINDS = Stream.of(Group.Condition.Kind.values())
            .map(StatisticsSample::label)
            .toList();

    /** The metrics of groups, which have the label {@code group}. */
    public static final List<Metric> OF_GROUPS = List.of(
            gauge(
                    "consort_group_view_number",
                    "view.number",
                    "Number of the current view. It is the same on all connected members."),
            gauge("consort_group_members", "view.members", "Number of members in the current view."),
            gauge(
                    "consort_group_failure_tolerance",
                    "failure.tolerance",
                    "Number of further machines that may fail before the group blocks. 0 unless this node is active."),
            gauge(
                    "consort_group_voters_missing",
                    "voters.missing",
                    "Number of voters of a durable group that are not in this node's view, or whose logs are not on disk."),
            gauge(
                    "consort_group_rescue_files",
                    "rescue.files",
                    "Number of rescue files of the group in this node's data directory."),
            gauge(
                    "consort_group_state_bytes",
                    "budget.state.used.bytes",
                    "Memory used by the replicated state of the models."),
            gauge(
                    "consort_group_state_budget_bytes",
                    "budget.state.bytes",
                    "Memory that the replicated state may use. The node with the smallest heap limits it."),
            gauge("consort_group_epoch", "epoch", "Current epoch of the log. It increases with each stack change."),
            gauge(
                    "consort_group_primary",
                    "primary",
                    "1 if this node is in the group and the group can make progress here, 0 otherwise."),
            gauge("consort_group_leader", "leads", "1 if this node is the leader or sequencer, 0 otherwise."),
            counter(
                    "consort_group_leader_changes",
                    "leader.changes",
                    "Number of leader or sequencer changes seen, sampled once per second."),
            counter("consort_group_rejoins", "rejoins", "Number of times this node lost its membership and rejoined."),
            counter(
                    "consort_group_ejections",
                    "ejections",
                    "Number of members ejected because their state could not be trusted."),
            counter("consort_group_forced", "forced", "Number of times an operator forced the group to continue."),
            counter(
                    "consort_group_divergences",
                    "divergences",
                    "Number of times this node diverged from the group and yielded."),
            counter(
                    "consort_group_suspicions",
                    "suspicions",
                    "Number of times this node suspected another member because it was silent."),
            counter(
                    "consort_group_pauses",
                    "pauses.own",
                    "Number of times this process paused, for example for garbage collection, swapping, or a suspended or overloaded machine."),
            counter(
                            "consort_group_blocked_seconds",
                            "blocked.ms",
                            "Total time that the group was blocked while this node was a member.")
                    .ofMillis(),
            gauge(
                            "consort_group_thread_silent_seconds",
                            "thread.silent.ms",
                            "Time since the group's thread was last active.")
                    .ofMillis(),
            histogram(
                    "consort_delivery_latency_seconds",
                    "delivery.latency",
                    "Time from submission to delivery on this node, for the message in each block that waited longest."),
            gauge(
                            "consort_delivery_gap_seconds",
                            "inbox.waits.ms",
                            "Age of the oldest submission that has no outcome yet.")
                    .ofMillis(),
            counter("consort_delivered_messages", "entries", "Messages delivered on this node."),
            counter("consort_delivered_blocks", "blocks", "Blocks of messages delivered on this node."),
            counter("consort_delivered_bytes", "bytes", "Bytes delivered on this node."),
            counter("consort_stack_changes", "stack.changes", "Number of changes of protocol or transport."),
            histogram(
                    "consort_stack_pause_seconds",
                    "stack.pause",
                    "Time that a stack change paused deliveries on this node."),
            gauge("consort_inbox_messages", "inbox.entries", "Submissions waiting for the group's thread."),
            gauge("consort_inbox_bytes", "inbox.bytes", "Memory used by submissions that have not been delivered yet."),
            counter(
                    "consort_inbox_refusals",
                    "inbox.busy",
                    "Submissions that found the queue full since this node last joined, including repeated attempts."),
            counter(
                    "consort_calls_waited",
                    "calls.waited",
                    "Calls that had to wait for room, or for the node to join."),
            counter(
                    "consort_calls_refused",
                    "calls.refused",
                    "Calls that were lost unless their callers checked the futures. See CONSORT-H130."),
            gauge("consort_window_bytes", "protocol.window.bytes", "Maximum bytes that this node may have in flight."),
            gauge(
                    "consort_credits_bytes",
                    "protocol.credits.bytes",
                    "Bytes that this node may still send before it must wait for the group."),
            counter(
                    "consort_resent_blocks",
                    "protocol.resent.blocks",
                    "Blocks that this node retransmitted in the current view or leader term."),
            counter(
                    "consort_bypasses",
                    "protocol.bypasses",
                    "Number of times the ring has bypassed a silent member in the current epoch."),
            gauge("consort_callbacks_waiting", "callbacks.queued", "Application callbacks waiting to run."),
            gauge("consort_callbacks_bytes", "callbacks.bytes", "Memory used by waiting callbacks."),
            counter(
                    "consort_callbacks_lags",
                    "slow.notices",
                    "Number of times the group was asked to wait for this node's callbacks."),
            histogram("consort_storage_fsync_seconds", "storage.fsync", "Time taken to sync log records to disk."),
            gauge("consort_storage_log_bytes", "storage.log.bytes", "Size of the log on disk since the last snapshot."),
            gauge(
                    "consort_storage_waiting_bytes",
                    "storage.waiting.bytes",
                    "Bytes of the log that have not been synced to disk yet."),
            gauge("consort_storage_failing", "storage.fails", "1 if the disk is failing, 0 otherwise."),
            counter(
                    "consort_state_transfer_throttles",
                    "transfer.throttles",
                    "Number of times this node slowed down the group's writes for a joining node."),
            counter(
                    "consort_state_transfer_sent_bytes",
                    "transfer.sent.bytes",
                    "Bytes of group state sent to joining nodes."),
            counter(
                    "consort_state_transfer_received_bytes",
                    "transfer.received.bytes",
                    "Bytes of group state received."),
            counter("consort_bad_frames", "frames.bad", "Malformed frames received from members."),
            counter(
                    "consort_forged_frames",
                    "frames.forged",
                    "Frames and crash reports of protected groups that failed authentication."));

    /** The metrics of transports, which have the label {@code transport}. */
    public static final List<Metric> OF_TRANSPORTS = List.of(
            counter("consort_transport_received_frames", "frames.in", "Frames received."),
            counter("consort_transport_received_bytes", "bytes.in", "Bytes received."),
            counter("consort_transport_sent_frames", "frames.out", "Frames sent."),
            counter("consort_transport_sent_bytes", "bytes.out", "Bytes sent."),
            counter("consort_transport_busy_offers", "offers.busy", "Frames not sent because a link's queue was full."),
            counter("consort_transport_broken_links", "links.broken", "Number of broken links."),
            counter("consort_transport_crash_evidence", "evidence", "Member crashes that the transport detected."),
            counter("consort_transport_crash_reports", "reports", "Member crashes that another process reported."),
            counter("consort_transport_bad_frames", "frames.bad", "Malformed frames received from any sender."),
            counter(
                    "consort_transport_bad_handshakes",
                    "handshakes.bad",
                    "Connections that did not identify themselves."),
            counter(
                    "consort_transport_refused_handshakes",
                    "handshakes.refused",
                    "Connections for a group or member that is not on this node."),
            counter(
                    "consort_transport_denied_handshakes",
                    "handshakes.denied",
                    "Connections refused because of a wrong or missing secret or certificate."),
            counter(
                    "consort_transport_retransmissions",
                    "retransmits.sent",
                    "Messages retransmitted because the network lost them (Aeron only)."),
            gauge(
                    "consort_transport_tls_expiry_timestamp_seconds",
                    "tls.expiry.seconds",
                    "When the certificate in use expires, in seconds since 1970."),
            gauge("consort_transport_memory_bytes", "memory.direct.bytes", "Memory used by network buffers."));

    private MetricCatalogue() {}
}
