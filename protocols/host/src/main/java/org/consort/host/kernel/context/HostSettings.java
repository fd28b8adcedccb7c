package org.consort.host.kernel.context;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.GroupSettings;
import org.consort.View;
import org.consort.host.base.security.SecuritySettings;
import org.consort.spi.MemoryShare;
import org.consort.spi.Settings;

/**
 * The validated settings of one group that the host itself uses, as opposed to the settings of protocols and models.
 * {@code docs/reference/configuration.md} explains each setting.
 *
 * @param timing the timeouts and intervals, in nanoseconds
 * @param bounds the size limits, in bytes
 * @param policy which members may form the next view; it takes effect only if this node bootstraps the group
 * @param staticMembers the configured members for {@link View.Policy#STATIC}
 * @param bootstrap when this node may bootstrap the group
 * @param bootstrapQuorum if seeds are looked up, how many nodes must have found each other before one bootstraps the
 *     group; otherwise 0
 * @param abstractions the names of the group's models; empty for all installed models
 * @param directInline whether direct messages are delivered on the group's thread
 * @param crashReporter when this node uses the crash reporter for the group
 * @param security the protection of the group's links
 */
public record HostSettings(
        Timing timing,
        Bounds bounds,
        View.Policy policy,
        List<String> staticMembers,
        Bootstrap bootstrap,
        int bootstrapQuorum,
        List<String> abstractions,
        boolean directInline,
        Reporting crashReporter,
        SecuritySettings security) {

    /** The smallest {@code transfer.window.bytes}. */
    public static final long MIN_WINDOW_BYTES = 1L << 19;
    /** The largest {@code transfer.window.bytes}. */
    public static final long MAX_WINDOW_BYTES = 1L << 28;

    private static final long MAX_BACKOFF_FACTOR = 30;
    private static final long MILLI = 1_000_000L;
    private static final long KIB = 1L << 10;
    private static final long MIB = 1L << 20;

    private static final List<String> KNOWN = List.of(
            "suspicion.timeout.ms",
            "response.timeout.ms",
            "heartbeat.ms",
            "pause.limit.ms",
            "join.retry.ms",
            "damping.ms",
            "leave.grace.ms",
            "leave.checkpoint.ms",
            "leave.timeout.ms",
            "replace.limit.ms",
            "read.timeout.ms",
            "callback.stall.ms",
            "submission.wait.ms",
            "submission.limit.bytes",
            "message.limit.bytes",
            "callback.limit.bytes",
            "transfer.tail.limit.bytes",
            "transfer.window.bytes",
            "transfer.throttle.min.bytes",
            "recent.log.limit.bytes",
            "storage.log.bytes",
            "storage.segment.bytes",
            "policy",
            "static.members",
            "bootstrap",
            "bootstrap.delay.ms",
            "bootstrap.quorum",
            "abstractions",
            "direct.inline",
            "crash.reporter",
            "workers");

    /** Specifies when a node may bootstrap a group, that is, create it as its first member. */
    public enum Bootstrap {
        /**
         * The node may bootstrap the group if it is its own first seed or has no seeds, and the group can't be running
         * at any other seed.
         */
        AUTO,
        /**
         * The node may bootstrap the group whenever it finds no member at its seeds, even if a seed does not answer.
         */
        ALWAYS,
        /** The node never bootstraps the group, and only joins it. */
        NEVER
    }

    /** Specifies when a member gives its crash report to the crash reporter, which is a second process. */
    public enum Reporting {
        /** The member uses the reporter if its group depends on the report. */
        AUTO,
        ALWAYS,
        /** The other members get the report only when the node has restarted, as after a power loss. */
        NEVER
    }

    /**
     * The host's timeouts and intervals, in nanoseconds.
     *
     * @param replaceNanos how long a module may be missing while its bundle is updated, or 0 if the node is to leave
     *     its groups immediately
     */
    public record Timing(
            long suspicionNanos,
            long responseNanos,
            long heartbeatNanos,
            long pauseLimitNanos,
            long joinRetryNanos,
            long bootstrapDelayNanos,
            long backoffNanos,
            long leaveGraceNanos,
            long leaveCheckpointNanos,
            long leaveNanos,
            long readNanos,
            long submissionWaitNanos,
            long callbackStallNanos,
            long replaceNanos) {

        /**
         * Returns the longest time between two ticks of an idle member. Three things limit it. Leases rely on a
         * heartbeat in each quarter of the suspicion timeout. It takes two ticks to notice that the first seed is gone,
         * and that seed must be dialled before a new process there bootstraps a second group. Statistics and reports of
         * stalls need two ticks per second.
         */
        public long idleLimitNanos() {
            return Math.min(
                    Math.min(500 * MILLI, suspicionNanos / 5),
                    bootstrapDelayNanos > 0 ? bootstrapDelayNanos * 2 / 5 : Long.MAX_VALUE);
        }
    }

    /**
     * A size limit that is derived from a share of the current memory budget, and clamped to a range. An explicit
     * setting narrows the range to a single value.
     */
    public record Limit(MemoryShare share, long minBytes, long maxBytes) {

        /** Returns the size limit in bytes: the share of the current memory budget, clamped to the range. */
        public long bytes(NodeMemory.GroupMemory memory) {
            return Math.max(minBytes, Math.min(maxBytes, share.of(memory.bytes())));
        }

        private Limit unlessSet(Settings settings, String name, long largestBytes) {
            long set = settings.number(name, -1, minBytes, largestBytes);
            return set < 0 ? this : new Limit(share, set, set);
        }
    }

    /** The host's size limits in bytes, and the number of worker threads. */
    public record Bounds(
            Limit submissions,
            long messageBytes,
            Limit callbacks,
            long transferTailBytes,
            Limit transferWindow,
            long throttleMinBytes,
            Limit recentLog,
            int workers,
            Limit storageLog,
            long storageSegmentBytes) {}

    /**
     * Reads and checks a group's settings.
     *
     * @param prefixes the names of the protocols and models whose settings the group may also have
     * @throws IllegalArgumentException for an unknown or invalid setting
     */
    public static HostSettings of(GroupSettings group, Collection<String> prefixes) {
        Map<String, String> own = new LinkedHashMap<>();
        group.settings().forEach((key, value) -> {
            if (prefixes.stream().noneMatch(prefix -> key.startsWith(prefix + "."))) {
                own.put(key, value);
            }
        });
        List<String> known = new ArrayList<>(KNOWN);
        known.addAll(SecuritySettings.KNOWN);
        prefixes.forEach(prefix -> known.add(prefix + ".*"));
        Settings settings = new Settings("group " + group.name(), own);
        SecuritySettings security = SecuritySettings.of(settings);
        settings.allow(known);
        View.Policy policy = settings.choice("policy", View.Policy.MAJORITY);
        List<String> members = staticMembers(settings, group, policy);
        Bootstrap bootstrap = settings.choice("bootstrap", Bootstrap.AUTO);
        return new HostSettings(
                timing(settings),
                bounds(settings),
                policy,
                members,
                bootstrap,
                bootstrapQuorum(settings, group, bootstrap),
                Settings.items(settings.text("abstractions", "")),
                settings.flag("direct.inline", false),
                settings.choice("crash.reporter", Reporting.AUTO),
                security);
    }

    /**
     * Reads and validates {@code static.members}. A group keeps these names for its whole life, so a mistake must be
     * caught before the group is bootstrapped.
     */
    private static List<String> staticMembers(Settings settings, GroupSettings group, View.Policy policy) {
        List<String> names = SecuritySettings.nodeNames(settings, "static.members");
        if ((policy == View.Policy.STATIC) == names.isEmpty()) {
            throw new IllegalArgumentException("group " + group.name()
                    + ": set 'static.members' to the names of the members if and only if 'policy' is 'static'");
        }
        return names;
    }

    /**
     * Returns a warning if this node is configured with a different policy than the group has, and otherwise an empty
     * string. A node with the default policy accepts any policy.
     */
    public String policyWarning(View view) {
        if (policy == View.Policy.MAJORITY
                || policy == view.policy() && Set.copyOf(staticMembers).equals(Set.copyOf(view.quorumOf()))) {
            return "";
        }
        return "this node is configured with " + describe(policy, staticMembers)
                + ", but the group was bootstrapped with "
                + describe(view.policy(), view.quorumOf())
                + ", and that can't be changed. Configure this node like the group, or see \"Policies\" in docs/reference/configuration.md";
    }

    private static String describe(View.Policy policy, List<String> names) {
        return "'policy = " + policy.name().toLowerCase(Locale.ROOT).replace('_', '-') + "'"
                + (names.isEmpty() ? "" : " and 'static.members = " + String.join(", ", names) + "'");
    }

    private static int bootstrapQuorum(Settings settings, GroupSettings group, Bootstrap bootstrap) {
        int quorum = (int) settings.number("bootstrap.quorum", 0, 0, 256);
        Optional<String> fault = SeedSources.syntaxError(group.seeds());
        boolean needed = SeedSources.looksUp(group.seeds()) && bootstrap == Bootstrap.AUTO;
        if (fault.isPresent()) {
            throw new IllegalArgumentException("group " + group.name() + ": " + fault.get());
        }
        if (needed && quorum == 0) {
            throw new IllegalArgumentException("group " + group.name()
                    + ": with seeds that are looked up, there is no first seed to bootstrap the group; set"
                    + " 'bootstrap.quorum' to the number of nodes that must meet before one of them bootstraps it: more"
                    + " than half of all nodes that may start at the same time");
        }
        if (quorum > 0 && !needed) {
            throw new IllegalArgumentException("group " + group.name()
                    + ": 'bootstrap.quorum' applies only to seeds that are looked up (dns:HOST:PORT, file:/PATH),"
                    + " with bootstrap=auto; otherwise the first seed bootstraps the group. Remove the setting");
        }
        return quorum;
    }

    /** Creates the back-off that delays the rejoin of a node that is excluded or ejected repeatedly. */
    public RejoinBackoff rejoinBackoff() {
        return new RejoinBackoff(timing.backoffNanos(), MAX_BACKOFF_FACTOR * timing.backoffNanos());
    }

    private static Timing timing(Settings settings) {
        long suspicion = settings.number("suspicion.timeout.ms", 2_000, 20, 600_000);
        long heartbeat = settings.number("heartbeat.ms", Math.min(200, Math.max(5, suspicion / 4)), 1, 60_000);
        if (2 * heartbeat > suspicion) {
            throw new IllegalArgumentException(
                    "heartbeat.ms=" + heartbeat + " is more than half of suspicion.timeout.ms=" + suspicion
                            + ": a single lost heartbeat would make a member suspected; lower heartbeat.ms or"
                            + " raise the timeout");
        }
        return new Timing(
                suspicion * MILLI,
                responseMillis(settings, suspicion) * MILLI,
                heartbeat * MILLI,
                settings.number("pause.limit.ms", 60_000, 0, 3_600_000) * MILLI,
                settings.number("join.retry.ms", 200, 5, 60_000) * MILLI,
                settings.number("bootstrap.delay.ms", 1_000, 0, 600_000) * MILLI,
                settings.number("damping.ms", 1_000, 0, 60_000) * MILLI,
                settings.number("leave.grace.ms", 5_000, 0, 600_000) * MILLI,
                settings.number("leave.checkpoint.ms", 10_000, 0, 600_000) * MILLI,
                settings.number("leave.timeout.ms", 4_000, 10, 600_000) * MILLI,
                settings.number("read.timeout.ms", 5_000, 10, 3_600_000) * MILLI,
                settings.number("submission.wait.ms", 30_000, 0, 3_600_000) * MILLI,
                settings.number("callback.stall.ms", 30_000, 100, 3_600_000) * MILLI,
                settings.number("replace.limit.ms", 10_000, 0, 600_000) * MILLI);
    }

    /**
     * Reads {@code response.timeout.ms}. Its default grows with the suspicion timeout, because a higher suspicion
     * timeout indicates that long pauses are expected.
     */
    private static long responseMillis(Settings settings, long suspicion) {
        long usual = Math.max(Math.min(150, suspicion), suspicion * 150 / 2_000);
        long response = settings.number("response.timeout.ms", usual, 10, 600_000);
        if (response > suspicion) {
            throw new IllegalArgumentException("response.timeout.ms=" + response + " is more than suspicion.timeout.ms="
                    + suspicion + ": a silent member would be excluded before the protocol works around it; lower"
                    + " response.timeout.ms or raise the suspicion timeout");
        }
        return response;
    }

    private static Bounds bounds(Settings settings) {
        return new Bounds(
                new Limit(MemoryShare.OUTGOING, MIB, 8 * MIB).unlessSet(settings, "submission.limit.bytes", 1024 * MIB),
                settings.number("message.limit.bytes", 64 * MIB, KIB, 256 * MIB),
                new Limit(MemoryShare.CALLBACKS, 64 * KIB, 16 * MIB)
                        .unlessSet(settings, "callback.limit.bytes", 1024 * MIB),
                settings.number("transfer.tail.limit.bytes", 4096 * MIB, MIB, 1024 * 1024 * MIB),
                new Limit(MemoryShare.TRANSFER, MIN_WINDOW_BYTES, 16 * MIB)
                        .unlessSet(settings, "transfer.window.bytes", MAX_WINDOW_BYTES),
                settings.number("transfer.throttle.min.bytes", 256 * KIB, 16 * KIB, 1024 * 1024 * MIB),
                new Limit(MemoryShare.RECENT_LOG, 0, 256 * MIB)
                        .unlessSet(settings, "recent.log.limit.bytes", 65_536 * MIB),
                (int) settings.number("workers", 4, 1, 256),
                new Limit(MemoryShare.LOG, 4 * KIB, 64 * MIB).unlessSet(settings, "storage.log.bytes", 65_536 * MIB),
                settings.number("storage.segment.bytes", 16 * MIB, 4 * KIB, 1024 * MIB));
    }
}
