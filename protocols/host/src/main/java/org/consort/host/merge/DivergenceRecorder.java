package org.consort.host.merge;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consort.View;
import org.consort.host.context.HostSettings;
import org.consort.host.context.MemberContext;
import org.consort.host.context.MemberContext.End;
import org.consort.host.context.MembershipListener;
import org.consort.host.log.GroupSnapshot;
import org.consort.host.membership.PeerLinks;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.state.GroupState;
import org.consort.host.storage.DivergenceLog;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when the {@link DivergenceLog} records what this side of a possible partition orders, and what is kept of it. Group's thread. */
public final class DivergenceRecorder implements MembershipListener {
    private static final Logger LOG = LoggerFactory.getLogger(DivergenceRecorder.class);

    private final MemberContext context;
    private final GroupState state;
    private final PeerLinks peers;
    private final DivergenceLog divergence;

    public DivergenceRecorder(MemberContext context, GroupState state, PeerLinks peers, DivergenceLog divergence) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.divergence = divergence;
    }

    @Override
    public void joined(View view, Arrival how) {
        state.retained().drop(view, state.lineage());
        if (state.isDurable()) {
            return;
        }
        if (how == Arrival.FOUNDED && context.settings().found() == HostSettings.Found.ALWAYS) {
            // A silent seed may have the group. Then this side may have to yield, and give up what it has ordered.
            divergence.fork(view, true);
        } else if (how == Arrival.RETAINED) {
            divergence.fork(view, false);
            divergence.lacksBeginning();
        }
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        divergence.entered(view, before, peers.anyDeparted() && !state.isDurable());
        if (state.missing().hasEarlier()) {
            divergence.lacksBeginning();
        }
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        if (state.isDurable()) {
            divergence.drop();
        } else if (cause == Cause.FORCED) {
            divergence.fork(view, false);
        }
    }

    /** The member ends: keeps what only it may have. */
    public void close(End end) {
        if (end == End.DIVERGED) {
            context.counters().add(Count.DIVERGENCES);
            if (!divergence.keep((file, entries) -> context.status().diverged(file, entries))) {
                saveState();
            }
        } else if (end == End.LEFT && !divergence.isPinned() && !state.isAlone()) {
            // The others have it all.
            divergence.drop();
        } else {
            divergence.keep((file, entries) ->
                    LOG.info("group={} divergence={} entries={} kept", context.name(), file, entries));
        }
    }

    /** Saves everything that this member has, since no file holds the entries that only its side of the partition ordered. */
    private void saveState() {
        Optional<View> view = state.findView();
        if (view.isEmpty() || state.missingModel().isPresent()) {
            LOG.error("CONSORT-H205 group={} the state of this side of the partition can't be saved", context.name());
            return;
        }
        Path file = DivergenceLog.stateFile(context.environment().dataDirectory(), context.name(), view.get());
        long entries = state.lastIndex();
        GroupSnapshot snapshot = state.snapshot();
        context.executors().transfer().execute(() -> {
            try {
                snapshot.writeTo(file);
                context.status().diverged(file, entries);
            } catch (IOException | RuntimeException | Error e) {
                LOG.error(
                        "CONSORT-H205 group={} the state of this side of the partition can't be saved in {}",
                        context.name(),
                        file,
                        e);
            }
        });
    }
}
