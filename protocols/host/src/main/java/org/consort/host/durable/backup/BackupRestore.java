package org.consort.host.durable.backup;

import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.durable.storage.LogFiles;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.HostSettings;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.epochs.StackValidator;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.models.MemberModels;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Timelines;
import org.slf4j.Logger;

/**
 * Bootstraps a group from the backup file in this node's log directory. The new group has the backup's state and
 * protocol, its own timeline, and the configured transport and policy.
 * {@link org.consort.host.durable.storage.LogStorage} deletes the file afterwards. Runs on the group's thread.
 */
public final class BackupRestore {
    private static final Logger LOG = PlainTextLogger.of(BackupRestore.class);

    private final MemberContext context;
    private final GroupState state;
    private final Membership membership;
    private final MemberModels models;
    private final boolean isProtocolNamed;

    /** @param isProtocolNamed whether the operator has configured a protocol */
    public BackupRestore(
            MemberContext context,
            GroupState state,
            Membership membership,
            MemberModels models,
            boolean isProtocolNamed) {
        this.isProtocolNamed = isProtocolNamed;
        this.context = context;
        this.state = state;
        this.membership = membership;
        this.models = models;
    }

    /** Ends this member, because joining a running group would ignore the backup. */
    public void refuseToJoin(MemberId sponsor) {
        fail("the group is already running at " + sponsor.name()
                + ". To use the backup, stop all nodes, move their logs away, and restore it on one node only."
                + " To join the running group, delete the file");
    }

    /** Restores the state of the models from the backup, and then bootstraps the group with that state. */
    public void bootstrap() {

        context.explain("this node is restoring the state of its models from a backup");

        models.restore(
                machines -> {
                    SavedState saved = BackupFile.read(context.disk(), LogFiles.BACKUP);
                    saved.snapshot().read(in -> GroupSnapshot.restore(in, machines));
                    return saved;
                },
                this::restored,
                e -> fail(e.toString()));
    }

    private void restored(SavedState saved) {

        ProtocolStack stack = stackFor(saved.head().stack());
        Optional<String> refusal =
                refusal(stack).or(() -> state.adopt(saved.head().withStack(stack)));
        if (refusal.isPresent()) {
            fail(refusal.get());
            return;
        }
        saved.replay(state::replay, state::replay);
        state.vote().forget();
        long timeline = context.environment().timeBasedId();
        // Revisions and fencing tokens continue from the timestamp of the new timeline, so that timestamp must be later
        // than the backup's.
        if (Timelines.startMillis(timeline) <= state.lineage().restartMillis()) {
            fail("revisions would repeat, because this machine's clock is too far behind. Correct it");
            return;
        }
        List<String> absent = state.machines().versions().keySet().stream()
                .filter(name -> !state.levels().has(name))
                .toList();
        LOG.warn(
                "CONSORT-H420 group={} is bootstrapped from a backup that ends at index {}, with stack \"{}\". The backup was {}{}",
                context.name(),
                saved.lastIndex(),
                state.namedStack(),
                saved.label().orElseThrow().describe(),
                absent.isEmpty() ? "" : ". These models are not in the backup, and start empty: " + absent);
        membership.bootstrap(timeline, saved.lastIndex() + 1, state.view().nextOrdinal());
        // Counts the restore as an entry. A group without entries would yield to any other group, and would not count
        // as the last copy of any data.
        state.lineage().applied();
    }

    /**
     * Returns the stack of the backup, unless the operator has named another, or a policy that not every protocol has.
     * A node that would create a durable group does not restore a group in memory either.
     */
    private ProtocolStack stackFor(ProtocolStack saved) {
        ProtocolStack configured = state.namedStack();
        boolean isNamed = isProtocolNamed || context.settings().policy() == View.Policy.LAST_SURVIVOR;
        return isNamed || state.stack().isDurable() && !isDurable(saved)
                ? configured
                : new ProtocolStack(saved.protocol(), configured.transport(), saved.settings());
    }

    private boolean isDurable(ProtocolStack stack) {
        return state.stackOf(stack).filter(ResolvedStack::isDurable).isPresent();
    }

    private Optional<String> refusal(ProtocolStack stack) {
        HostSettings settings = context.settings();
        View first = new View(1, 1, 1, settings.policy(), settings.staticMembers(), 1, List.of(context.introduction()));
        return new StackValidator(context)
                .refusal(stack, first, state.stack(), false, false)
                .map(why -> "this node can't run its stack \"" + stack + "\": " + why
                        + ". To restore it on another stack, set 'protocol'");
    }

    private void fail(String why) {
        String text = "the file '" + LogFiles.BACKUP + "' in " + context.disk().where() + " can't be restored: " + why;
        LOG.error("CONSORT-H421 group={} {}", context.name(), text);
        context.finish(End.FAILED, text);
    }
}
