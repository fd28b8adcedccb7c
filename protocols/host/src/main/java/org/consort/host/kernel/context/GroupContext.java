package org.consort.host.kernel.context;

import java.util.List;
import java.util.Map;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.host.base.metrics.GroupCounters;
import org.consort.host.base.runtime.Callbacks;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.runtime.Environment.TaskExecutor;
import org.consort.host.base.security.GroupSecurity;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.kernel.modules.GroupModules;
import org.consort.spi.transport.ChannelRequest;

/**
 * The objects that all incarnations of this node's member of a group share.
 *
 * @param status the group as users see it
 * @param notes the information that each incarnation passes on to the next
 * @param exclusions the back-off for how often this node was excluded. Sponsors count that too, but can't always
 *     distinguish an exclusion from a voluntary leave
 * @param settings the host's own settings, validated
 * @param requestedSettings the settings as the user gave them, including those of protocols and models
 * @param environment threads, clocks and randomness
 * @param modules protocols, models and transports
 * @param executors the threads of this group
 * @param disk the group's files at this node
 * @param counters the group's counters, across incarnations
 * @param properties the node's description of itself
 * @param security the protection of the group's links
 * @param memory the group's part of the node's memory budget
 */
public record GroupContext(
        GroupStatus status,
        RecoveryNotes notes,
        RejoinBackoff exclusions,
        HostSettings settings,
        GroupSettings requestedSettings,
        Environment environment,
        GroupModules modules,
        GroupExecutors executors,
        Disk disk,
        GroupCounters counters,
        Map<String, String> properties,
        GroupSecurity security,
        NodeMemory.GroupMemory memory) {

    private static final int FRAME_LIMIT_BYTES = 1 << 20;

    /** Returns the request with which the member with the given identity opens its channels. */
    public ChannelRequest channelRequest(MemberId self) {
        return new ChannelRequest(
                requestedSettings.name(),
                self,
                FRAME_LIMIT_BYTES,
                settings.timing().heartbeatNanos());
    }

    /** Returns the names and wire versions of the protocols that are installed at this node. */
    public List<String> protocolVersions() {
        return modules.protocolTypes().stream()
                .flatMap(type -> modules.protocol(type).stream())
                .map(factory -> new ModuleVersion(factory.type(), factory.wire()).toString())
                .toList();
    }

    /** Returns true if the given protocol is missing, or has failed so badly that it can't even read its log. */
    public boolean isLogUnreadable(String protocol) {
        return modules.isAway(protocol)
                || status.failureOf(protocol)
                        .filter(failure -> failure.isLogUnreadable())
                        .isPresent();
    }

    /** Adds the statistics of the counters and callbacks, by name. */
    public void describe(Statistics.Builder into) {
        status.describe(into);
        counters.describe(into);
        memory.describe(into);
        into.put("security", security.settings().level().toString());
        into.put("suspicion.timeout.ms", settings.timing().suspicionNanos() / 1_000_000);
        into.put("callbacks.queued", executors.callbacks().queued());
        into.put("callbacks.bytes", executors.callbacks().queuedBytes());
        into.put("callbacks.done", executors.callbacks().done());
    }

    /**
     * The executors of one group, in addition to its own thread.
     *
     * @param transfer writes and reads whole states, which takes long
     * @param records writes the log entries that joiners still need to temporary files
     */
    public record GroupExecutors(
            Callbacks callbacks,
            TaskExecutor transfer,
            TaskExecutor records,
            TaskExecutor workers,
            TaskExecutor storage) {
        public void close() {
            callbacks.close();
            transfer.close();
            records.close();
            workers.close();
            storage.close();
        }
    }
}
