package org.consort.host.kernel.epochs;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.runtime.Environment;
import org.consort.host.kernel.context.GroupStatus.ProtocolFailure;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.modules.GroupModules;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.internal.NameSuggestions;
import org.consort.spi.Settings;
import org.consort.spi.protocol.ProtocolFactory;

/** Checks whether a group could run on a stack at this node, with the protocols that are installed here. */
public final class StackValidator {

    /** The largest edit distance between two protocol names that still counts as a typing error. */
    private static final int MISTYPED = 2;

    private static final long MIN_LOG_BYTES = 1 << 20;

    private final MemberContext context;
    private final GroupModules modules;

    public StackValidator(MemberContext context) {
        this.context = context;
        this.modules = context.modules();
    }

    /**
     * Resolves a stack to its protocol factory and settings. Returns empty if the protocol is not installed at this
     * node.
     */
    public Optional<ResolvedStack> stack(ProtocolStack of, NetworkPath path) {
        return modules.protocol(of.protocol())
                .map(f -> new ResolvedStack(f, new Settings("protocol " + of.protocol(), of.settings()), path));
    }

    /**
     * Returns the reason why this node can't change from the present stack to the wanted stack in the given view, or
     * empty if it can.
     *
     * @param hasLog whether this node has a log on disk
     * @param isVoted false if the change is forced, and so is not written to the old log
     */
    public Optional<String> refusal(
            ProtocolStack wanted, View view, ResolvedStack present, boolean hasLog, boolean isVoted) {
        Optional<ResolvedStack> found = stack(wanted, present.path());
        if (found.isEmpty() || modules.isGivenUp(wanted.protocol())) {
            return Optional.of(notInstalled(wanted.protocol()));
        }
        if (found.get().factory() instanceof ProtocolStandIn && !isSame(found.get(), present)) {
            // A stand-in can neither validate settings nor determine whether they make the stack durable.
            return Optional.of("protocol '" + wanted.protocol() + "' is being replaced there; try again");
        }
        Optional<ProtocolFailure> failure = context.status().failureOf(wanted.protocol());
        if (isVoted && failure.isPresent()) {
            // A protocol that has failed here is refused, because the proposal that made it hang may still be pending.
            return Optional.of(failure.get().message() + ". Update its bundle, or restart that node");
        }
        try {
            context.guard().validate(found.get().factory(), found.get().settings(), view);
            checkStorage(found.get().factory(), found.get().settings(), context.environment());
            if (isVoted
                    && present.isInMemory()
                    && found.get().factory().isDurable(found.get().settings())) {
                checkSpace();
            }
            boolean deletesLog = hasLog && !present.isInMemory() && !keepsLog(found.get());
            return deletesLog && !(isVoted && isExplicit(found.get(), present))
                    ? Optional.of("the group's log is on disk, and this stack would delete it. To keep the log, use the"
                            + " settings " + new TreeMap<>(present.settings().values()) + ". To give it up, first"
                            + " change these settings explicitly and without force, as in 'quorum storage=memory'")
                    : Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /**
     * Checks that this node has a permanent data directory, if the given settings make the protocol durable. The
     * settings must be valid.
     *
     * @throws IllegalArgumentException if the log would be in a temporary directory, which many systems clear when they
     *     boot
     */
    public static void checkStorage(ProtocolFactory factory, Settings settings, Environment environment) {
        if (!environment.keepsFiles() && factory.isDurable(settings)) {
            throw new IllegalArgumentException("a durable group needs a data directory, and this node has none:"
                    + " set NodeSettings.data or the system property consort.data");
        }
    }

    /**
     * Checks that the disk has room for the first snapshot. A durable epoch orders nothing until the state is on disk,
     * not even a change back to an in-memory stack.
     */
    private void checkSpace() {
        DataDirectory data = context.environment().dataDirectory();
        long neededBytes = context.memory().usedBytes() + MIN_LOG_BYTES;
        if (data.freeBytes() < neededBytes) {
            throw new IllegalArgumentException("a durable log needs at least " + (neededBytes >> 10) + " KiB in "
                    + data.path() + ": free some space there");
        }
    }

    /**
     * Returns true if the next stack keeps the protocol, and explicitly sets a value that makes it run in memory.
     * Merely omitting a setting resets it to its default, which must not delete a log by accident.
     */
    private static boolean isExplicit(ResolvedStack next, ResolvedStack present) {
        Map<String, String> withOmitted = new TreeMap<>(present.settings().values());
        withOmitted.putAll(next.settings().values());
        String type = next.factory().type();
        return type.equals(present.factory().type())
                && new ResolvedStack(next.factory(), new Settings("protocol " + type, withOmitted), next.path())
                        .isInMemory();
    }

    /**
     * Returns true if the given stack keeps the log. That is assumed for the stand-in of a protocol that is being
     * updated, which can't report whether it is durable: the next version stores records if the previous version did.
     */
    private static boolean keepsLog(ResolvedStack next) {
        return next.isDurable() || next.factory() instanceof ProtocolStandIn;
    }

    private static boolean isSame(ResolvedStack next, ResolvedStack present) {
        return next.factory().type().equals(present.factory().type())
                && next.settings().values().equals(present.settings().values());
    }

    private String notInstalled(String protocol) {
        List<String> known = modules.protocolTypes();
        boolean isMistyped = known.stream().anyMatch(type -> NameSuggestions.distance(type, protocol) <= MISTYPED);
        return "it has no protocol '" + protocol + "', only " + known
                + (isMistyped
                        ? "; closest match: '"
                                + NameSuggestions.to(protocol, known).get(0) + "'"
                        : ": install it there; 'stack list' on that node shows when it is ready");
    }
}
