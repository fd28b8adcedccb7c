package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.consort.Group;
import org.consort.View;
import org.consort.spi.transport.CrashEvidence;

/** Injects faults into a {@link ClusterSim}. */
final class ClusterFaultInjector {

    private static final long SUSPICION_MILLIS = 300;

    private final ClusterSim sim;
    private final List<Runnable> repairs = new ArrayList<>();
    private boolean over;

    ClusterFaultInjector(ClusterSim sim) {
        this.sim = sim;
    }

    void inject(Fault fault) {
        if (fault instanceof Fault.Crash f) {
            crash(f.who(), f.evident(), f.restartMillis());
        } else if (fault instanceof Fault.CrashAtSend f) {
            with(f.who(), n -> n.process().atSend(f.sends(), f.before(), () -> crash(f.who(), f.evident(), 400)));
        } else if (fault instanceof Fault.Pause f) {
            with(f.who(), n -> n.process().pause(f.millis() * VirtualClock.MILLI));
            sim.allowFalseSuspicion();
        } else if (fault instanceof Fault.Slow f) {
            with(f.who(), n -> n.process().slow(f.burstMicros() * 1_000));
            later(f.millis(), () -> with(f.who(), n -> n.process().slow(0)));
            sim.allowFalseSuspicion();
        } else if (fault instanceof Fault.FalseSuspicion f) {
            cut(f.whom(), f.who(), SUSPICION_MILLIS + f.millis());
        } else if (fault instanceof Fault.FalseEvidence f) {
            with(f.who(), n -> with(f.whom(), t -> prove(n, t)));
        } else if (fault instanceof Fault.StaleEvidence f) {
            with(f.who(), n -> with(f.whom(), t -> proveStale(n, t)));
        } else if (fault instanceof Fault.ClockJump f) {
            with(f.who(), n -> n.process().jumpClock(f.millis() * VirtualClock.MILLI));
            sim.allowFalseSuspicion();
        } else if (fault instanceof Fault.ClockSetBack f) {
            sim.context().setClockBack(f.who(), f.millis());
        } else if (fault instanceof Fault.Join f) {
            sim.start(f.who());
        } else if (fault instanceof Fault.ChangeStack f) {
            with(f.who(), n -> n.changeStack(f.stack()));
        } else if (fault instanceof Fault.Force f) {
            with(f.who(), n -> n.force(f.stack(), f.how()));
        } else if (fault instanceof Fault.Replace f) {
            with(f.who(), n -> repairs.add(n.replace(f.part(), f.awayMillis() * VirtualClock.MILLI)));
        } else if (fault instanceof Fault.Leave f) {
            with(f.who(), this::leave);
        } else if (!injectDiskFault(fault)) {
            injectNetworkFault(fault);
        }
    }

    private static void prove(SimNode to, SimNode dead) {
        to.process().channels().forEach(channel -> channel.prove(dead.self(), CrashEvidence.PORT_CLOSED));
    }

    /**
     * Gives one node evidence that the other node's port is closed, but only on transports that neither node uses. On a
     * transport that either node is about to migrate to, the evidence would be false instead of stale.
     */
    private void proveStale(SimNode to, SimNode dead) {
        to.process().channels().forEach(channel -> {
            if (isUnusedBy(to, channel.path()) && isUnusedBy(dead, channel.path())) {
                channel.prove(dead.self(), CrashEvidence.PORT_CLOSED);
            }
        });
    }

    private boolean isUnusedBy(SimNode node, String path) {
        boolean follows = sim.alive().stream()
                .anyMatch(other -> other.isOver(path)
                        && other.group().epoch() > node.group().epoch());
        return !node.isOver(path) && !follows && !sim.isMigrationTarget(path);
    }

    private boolean injectDiskFault(Fault fault) {
        if (fault instanceof Fault.KillAll f) {
            killAll(f);
        } else if (fault instanceof Fault.CrashMinority f) {
            crashMinority(f);
        } else if (fault instanceof Fault.CrashLastCopies f) {
            crashLastCopies(f);
        } else if (fault instanceof Fault.SecondProcess f) {
            startSecond(f);
        } else if (fault instanceof Fault.StartCopies f) {
            sim.startCopies(f.nodes());
        } else if (fault instanceof Fault.DiskSmall f) {
            sim.disk(f.who()).capacity(f.bytes());
        } else if (fault instanceof Fault.Kill f) {
            with(f.who(), node -> kill(node, f.power(), !f.power(), f.restartMillis()));
            damage(f.who(), f.disk(), Optional.empty());
            sim.allowFalseSuspicion();
        } else if (fault instanceof Fault.DiskImage f) {
            sim.disk(f.who()).takeImage();
        } else if (fault instanceof Fault.DiskFull f) {
            sim.disk(f.who()).full(true);
            later(f.millis(), () -> sim.disk(f.who()).full(false));
        } else if (fault instanceof Fault.DiskSlow f) {
            sim.disk(f.who()).slow(f.micros() * 1_000);
            later(f.millis(), () -> sim.disk(f.who()).slow(0));
        } else if (fault instanceof Fault.DiskHangs f) {
            sim.disk(f.who()).hangs(true);
            later(f.millis(), () -> sim.disk(f.who()).hangs(false));
        } else if (fault instanceof Fault.SnapshotsSlow f) {
            sim.disk(f.who()).slowSnapshots(f.eachMillis() * VirtualClock.MILLI);
            later(f.millis(), () -> sim.disk(f.who()).slowSnapshots(0));
        } else if (fault instanceof Fault.DiskFails f) {
            sim.disk(f.who()).failForces(f.times());
        } else if (fault instanceof Fault.DiskFlips f) {
            with(f.who(), n -> {
                kill(n, false, true, f.restartMillis());
                sim.disk(f.who()).flip();
            });
        } else {
            return false;
        }
        return true;
    }

    private void killAll(Fault.KillAll f) {
        for (SimNode node : sim.running()) {
            kill(node, f.power(), true, sim.context().random.between(1, f.restartMillis()));
        }
    }

    private void startSecond(Fault.SecondProcess f) {
        sim.startSecond(f.who())
                .ifPresent(
                        second -> sim.context().clock.after(f.millis() * VirtualClock.MILLI, () -> second.kill(true)));
    }

    private Optional<View> newestView() {
        return sim.alive().stream().flatMap(node -> node.view().stream()).max(Comparator.comparingLong(View::number));
    }

    private void crashLastCopies(Fault.CrashLastCopies f) {
        Optional<View> small =
                newestView().filter(view -> view.size() < sim.alive().size());
        if (small.isEmpty()) {
            later(1, () -> crashLastCopies(f));
            return;
        }
        later(
                f.delayMillis(),
                () -> small.get().members().stream()
                        .limit((sim.nodes() - 1) / 2)
                        .forEach(member ->
                                with(member.name(), node -> kill(node, !f.evident(), f.evident(), f.restartMillis()))));
    }

    private void crashMinority(Fault.CrashMinority f) {
        Optional<View> newest = newestView();
        List<SimNode> members = sim.alive().stream()
                .filter(node ->
                        newest.filter(view -> view.contains(node.self())).isPresent())
                .sorted(Comparator.comparing(node -> !node.isActive()))
                .toList();
        int size = newest.map(View::size).orElse(0);
        long present = members.stream().filter(SimNode::isActive).count();
        long most = present - (size / 2 + 1);
        for (SimNode node : members.subList(0, (int) Math.max(0, most))) {
            String who = node.process().name();
            kill(node, !f.evident(), f.evident(), f.restartMillis());
            damage(who, f.disk(), Optional.of(members.get(members.size() - 1)));
        }
    }

    private void damage(String who, Fault.DiskFate fate, Optional<SimNode> other) {
        switch (fate) {
            case KEPT -> {}
            case EMPTIED -> sim.replaceFiles(who, Optional.empty());
            case COPIED -> sim.replaceFiles(who, Optional.of(other.orElseThrow()));
            case ZEROED -> sim.disk(who).damageLogTail(false);
            case TRUNCATED -> sim.disk(who).damageLogTail(true);
            case FLIPPED -> sim.disk(who).flip();
            case STALE -> sim.disk(who).restoreImage();
        }
    }

    private void kill(SimNode node, boolean power, boolean evident, long restartMillis) {
        if (over) {
            return;
        }
        String who = node.process().name();
        boolean left = node.isLeaving();
        sim.crash(node, evident);
        if (power) {
            sim.disk(who).losePower();
        }
        if (!left) {
            repairs.add(() -> sim.start(who));
            if (restartMillis >= 0) {
                sim.context().clock.after(restartMillis * VirtualClock.MILLI, () -> sim.start(who));
            }
        }
    }

    /** Ends every fault. Dead nodes now refuse connections, which proves that they crashed, and they are restarted. */
    void stop() {
        over = true;
        sim.context().network.healAll();
        sim.context().processes().forEach(process -> {
            process.refuseConnections();
            process.restoreSpeed();
        });
        sim.alive().forEach(n -> {
            n.stopSubmitting();
            n.process().atSend(Long.MAX_VALUE / 2, true, () -> {});
        });
        sim.disks().forEach(SimDisk::repair);
        repairs.forEach(Runnable::run);
    }

    private void injectNetworkFault(Fault fault) {
        SimNetwork network = sim.context().network;
        if (fault instanceof Fault.Cut f) {
            cut(f.from(), f.to(), f.millis());
        } else if (fault instanceof Fault.Split f) {
            for (SimNode one : sim.alive()) {
                for (SimNode two : sim.alive()) {
                    String a = one.process().name();
                    String b = two.process().name();
                    if (f.side().contains(a) != f.side().contains(b)) {
                        cut(a, b, f.millis());
                    }
                }
            }
        } else if (fault instanceof Fault.Firewall f) {
            firewall(f);
        } else if (fault instanceof Fault.PortFiltered f) {
            network.filtered().add(f.who());
            later(f.millis(), () -> network.filtered().remove(f.who()));
        } else if (fault instanceof Fault.Throttle f) {
            network.throttle(f.who(), f.bytesPerSecond());
            later(f.millis(), () -> network.throttle(f.who(), Long.MAX_VALUE));
            sim.allowFalseSuspicion();
        } else if (fault instanceof Fault.Break f) {
            network.forPath(f.from(), f.to()).forEach(link -> link.breakLink("broken on purpose"));
        } else if (fault instanceof Fault.Full f) {
            network.forPath(f.from(), f.to()).forEach(link -> link.capacity(f.room()));
            later(f.millis(), () -> network.forPath(f.from(), f.to()).forEach(link -> link.capacity(1 << 20)));
            sim.allowFalseSuspicion();
        }
    }

    private void firewall(Fault.Firewall f) {
        Set<String> firewalled = sim.context().network.firewalled();
        firewalled.add(f.who());
        later(f.millis(), () -> firewalled.remove(f.who()));
        injectNetworkFault(new Fault.Split(Set.of(f.who()), f.millis()));
        with(
                f.who(),
                node -> sim.alive().stream().filter(other -> other != node).forEach(other -> {
                    prove(node, other);
                    prove(other, node);
                }));
    }

    private void cut(String from, String to, long millis) {
        sim.context().network.cut(from, to);
        later(millis, () -> sim.context().network.heal(from, to));
        sim.allowFalseSuspicion();
    }

    /**
     * Crashes a node, unless it is the last node that holds the state of an in-memory group. Losing that state would
     * not be the protocol's fault.
     */
    private void crash(String who, boolean evident, long restartMillis) {
        if (sim.plan().durable()) {
            with(who, node -> kill(node, !evident, evident, restartMillis));
            return;
        }
        with(who, node -> {
            if (over || othersWithState(node) == 0) {
                return;
            }
            boolean left = node.isLeaving();
            sim.crash(node, evident);
            if (!evident) {
                sim.disk(who).losePower();
            }
            // Restart the node when the faults end, because the other members might otherwise have to wait for it
            // forever.
            repairs.add(() -> {
                if (!left || !evident || isAwaited(node)) {
                    sim.start(who);
                }
            });
            if (restartMillis >= 0) {
                sim.context().clock.after(restartMillis * VirtualClock.MILLI, () -> sim.start(who));
            }
        });
    }

    /**
     * Returns true if a blocked member still has the dead node in its view. A bypassed member lacks acknowledged
     * entries, so it waits for a dead member, even if that member was about to leave.
     */
    private boolean isAwaited(SimNode dead) {
        return sim.alive().stream()
                .anyMatch(node -> node.group().state() == Group.State.BLOCKED
                        && node.group().view().contains(dead.self()));
    }

    private void leave(SimNode node) {
        if (othersWithState(node) > 0) {
            node.leave();
        }
    }

    /**
     * Counts the other active members that have all of this node's state, or may continue without this node. Members
     * that this node has excluded in a newer view are not counted.
     */
    private long othersWithState(SimNode node) {
        return sim.alive().stream()
                .filter(n -> n != node && n.isActive() && !n.isLeaving() && !hasLeftBehind(node, n))
                .count();
    }

    private static boolean hasLeftBehind(SimNode node, SimNode other) {
        Optional<View> newer = node.view();
        Optional<View> older = other.view();
        if (newer.isEmpty() || older.isEmpty() || newer.get().contains(other.self())) {
            return false;
        }
        return newer.get().timeline() == older.get().timeline()
                ? newer.get().number() > older.get().number()
                : older.get().contains(node.self());
    }

    private void with(String name, Consumer<SimNode> action) {
        sim.node(name).ifPresent(action);
    }

    private void later(long millis, Runnable end) {
        sim.context().clock.after(millis * VirtualClock.MILLI, () -> {
            if (!over) {
                end.run();
            }
        });
    }
}
