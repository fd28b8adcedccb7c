package org.consort.host.admission.copies;

import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.consort.View;
import org.consort.host.base.runtime.CrashReporter;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.kernel.context.HostSettings.Reporting;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteWriter;
import org.slf4j.Logger;

/**
 * Passes one member's crash reports to the {@link CrashReporter}, if its group needs that. The reporter's process
 * starts with the first report of any group.
 *
 * <p>A group in memory needs the reports under every policy: to continue without a majority, and to know that a former
 * member has no copy of the state. A durable group uses neither conclusion, and notices the end of a process by its
 * closed port. So it needs them only if its transport gives no such evidence, or {@linkplain #require before} it
 * changes to memory.
 *
 * <p>Runs on the group's thread. The reporter is called on the records executor, because it may block.
 */
final class ReporterClient {

    private static final Logger LOG = PlainTextLogger.of(ReporterClient.class);

    private final MemberContext context;
    private final GroupState state;
    private final CrashReporter reporter;
    private final Reporting setting;

    /** Stays true, because a report that is no longer updated would mislead the other members. */
    private boolean isUsed;

    private volatile boolean affectsMajority = true;
    private volatile boolean warned;

    ReporterClient(MemberContext context, GroupState state) {
        this.context = context;
        this.state = state;
        this.reporter = context.environment().crashReporter();
        this.setting = context.settings().crashReporter();
    }

    /** Starts the reporter ahead of the first report, if that will probably be needed. */
    void prepare() {
        if (isNewlyNeeded()) {
            context.executors().records().execute(reporter::prepare);
        }
    }

    /** Makes all further reports go to the reporter, unless the settings forbid that. */
    void require() {
        isUsed = setting != Reporting.NEVER;
    }

    /** Returns true if the group needs the reporter, and has not used it so far. */
    boolean isNewlyNeeded() {
        return !isUsed
                && switch (setting) {
                    case ALWAYS -> true;
                    case NEVER -> false;
                    case AUTO -> !isDurable() || !context.modules().givesCrashEvidence(state.mainPath().transport);
                };
    }

    private boolean isDurable() {
        return state.isDurable() || state.stack().isDurable();
    }

    /**
     * Returns a task for the records executor that replaces the reporter's message by this report. If that fails, the
     * reporter does not send an outdated report.
     */
    Runnable posting(CrashReport report) {
        return posting(encode(report));
    }

    /**
     * Replaces the reporter's message, unless this member has lost its transport and can't encode a new one. The
     * previous report then stays in place, because the other members still need it.
     */
    void replaceIfPossible(CrashReport report) {
        Optional<byte[]> message = encode(report);
        if (message.isPresent()) {
            context.executors().records().execute(posting(message));
        }
    }

    private Optional<byte[]> encode(CrashReport report) {
        isUsed |= isNewlyNeeded();
        affectsMajority = !isDurable() && state.view().policy() != View.Policy.LAST_SURVIVOR;
        try {
            return isUsed
                    ? state.mainPath()
                            .channel
                            .crashReport(report.write(new ByteWriter()).toBytes())
                    : Optional.empty();
        } catch (IllegalStateException e) {
            warnOnce("its crash report can't be signed: " + e.getMessage());
            return Optional.empty();
        }
    }

    private Runnable posting(Optional<byte[]> message) {
        List<String> addresses = state.view().members().stream()
                .filter(member -> !member.id().equals(context.self()))
                .map(state::addressOf)
                // A member has no address on this transport if it was recovered over another transport.
                .filter(address -> !address.isEmpty())
                .toList();
        return addresses.isEmpty() || message.isEmpty()
                ? () -> reporter.remove(key())
                : () -> set(addresses, message.get());
    }

    private void set(List<String> addresses, byte[] message) {
        try {
            reporter.set(key(), addresses, message);
        } catch (IOException e) {
            // The message is kept, and the next reporter process will send it.
            warnOnce("its crash can't be reported: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            reporter.remove(key());
            warnOnce("its crash can't be reported: " + e.getMessage());
        }
    }

    /** Has the reporter withdraw or send its report, because this member has ended. */
    void close(boolean withdraws) {
        context.executors().records().execute(withdraws ? () -> reporter.remove(key()) : () -> reporter.send(key()));
    }

    /** Returns the name of this member's report at the reporter. */
    String key() {
        return context.name() + " " + context.self();
    }

    private void warnOnce(String why) {
        if (!warned && affectsMajority) {
            warned = true;
            warn(why);
        }
    }

    /** Warns that this node's crash would not be reported. May be called from any thread. */
    void warn(String why) {
        LOG.warn(
                "CONSORT-H411 group={} {}. If this node crashes, half of the members or fewer can't continue without it",
                context.name(),
                why);
    }
}
