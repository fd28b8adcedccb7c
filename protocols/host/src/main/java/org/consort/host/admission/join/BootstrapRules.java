package org.consort.host.admission.join;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.host.admission.discovery.Seeds;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.durable.backup.StateRescue;
import org.consort.host.kernel.context.HostSettings.Bootstrap;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.host.kernel.state.GroupState;

/**
 * Decides whether a node that has no state offers to bootstrap its group, and whether the group may begin empty. A node
 * with a backup goes before the first seed. Runs on the group's thread.
 */
final class BootstrapRules {
    private static final String ADVICE =
            ". Stop a node and run 'consort restore FILE' there, with the file that has the highest"
                    + " index, or move the rescue files away to"
                    + " begin with an empty group";

    private final MemberContext context;
    private final GroupState state;
    private final Seeds seeds;
    private final StateRescue rescue;

    BootstrapRules(MemberContext context, GroupState state, Seeds seeds, StateRescue rescue) {
        this.context = context;
        this.state = state;
        this.seeds = seeds;
        this.rescue = rescue;
    }

    /**
     * Returns true if the configured protocol is installed. A node without that protocol can still ask to join, because
     * the group may have changed to another protocol.
     */
    boolean hasProtocol() {
        return !(state.stack().factory() instanceof ProtocolStandIn);
    }

    private boolean isAble() {
        return hasProtocol() && context.settings().bootstrap() != Bootstrap.NEVER;
    }

    private boolean hasBackup() {
        return context.notes().hasBackup();
    }

    /** Describes this node, which has no state, for its own decision. */
    StateCopy own() {
        boolean isChosen = hasBackup() || context.settings().bootstrap() == Bootstrap.ALWAYS || seeds.isFirst();
        return isAble() && isChosen ? StateCopy.BOOTSTRAP_NODE : StateCopy.NONE;
    }

    /** Describes this node, which has no state, in its response to another node's join request. */
    StateCopy answer() {
        boolean isAble = isAble() && !context.notes().isLastViewLost();
        if (hasBackup()) {
            return (isAble ? StateCopy.BOOTSTRAP_NODE : StateCopy.NONE).withBackup();
        } else if (rescue.hasFiles()) {
            return StateCopy.NONE.withBackup();
        }
        return isAble && seeds.mayBootstrap() ? StateCopy.BOOTSTRAP_NODE : StateCopy.NONE;
    }

    /** Returns the copies of the other nodes. A node that would begin an empty group is no rival of a restore. */
    Map<String, StateCopy> others() {
        Map<String, StateCopy> copies = seeds.copies();
        if (hasBackup()) {
            copies.replaceAll((name, copy) -> copy.equals(StateCopy.BOOTSTRAP_NODE) ? StateCopy.NONE : copy);
        }
        return copies;
    }

    /**
     * Returns the reason why this node must not bootstrap the group although no node has its state, if there is one.
     */
    Optional<String> obstacle() {
        return hasBackup() ? Optional.empty() : backups().or(this::missingMajority);
    }

    /** Returns the reason why no node creates an empty group, if some node has a backup or rescue files. */
    Optional<String> backups() {
        if (rescue.hasFiles()) {
            return Optional.of("this node creates no empty group, because it has rescue files: "
                    + context.environment().dataDirectory().path().resolve("rescue-" + context.name() + "-*.backup")
                    + ADVICE);
        }
        return new TreeMap<>(seeds.copies())
                .entrySet().stream()
                        .filter(node -> node.getValue().hasBackup())
                        .findFirst()
                        .map(node -> "this node creates no empty group, because " + node.getKey()
                                + " has a backup or rescue files" + ADVICE);
    }

    /**
     * A first seed that has lost its disk can't tell that from a first start, and a durable group that it began alone
     * could never merge with the original. The logs of that group are on a majority of the nodes.
     */
    private Optional<String> missingMajority() {
        boolean mustAsk = !state.stack().isInMemory()
                && context.settings().bootstrap() == Bootstrap.AUTO
                && context.modules().transport(state.mainPath().transport).isExposed();
        return mustAsk && !seeds.hasMajorityAnswered()
                ? Optional.of("this node bootstraps a durable group once most of its seeds have answered that they"
                        + " have no log: start them")
                : Optional.empty();
    }
}
