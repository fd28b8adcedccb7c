package org.consort.host.change.update;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.Registration;
import org.consort.host.admission.retained.RetainedState;
import org.consort.host.base.network.UpdatableChannel;
import org.consort.host.base.network.UpdatableTransport;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.context.GroupStatus;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.models.GroupModels;
import org.consort.host.kernel.models.ModelSlot;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Lets the bundles of a group's modules be updated while the group runs. The caller that removes a module only queues a
 * command for the group's thread, and learns when the group no longer uses the module. If a module is missing for
 * longer than {@code replace.limit.ms}, this node leaves the group until the module is back. Thread-safe.
 */
public final class BundleUpdates {

    private static final Logger LOG = LoggerFactory.getLogger(BundleUpdates.class);

    private static final String TRANSPORT = "the transport";
    private static final String PROTOCOL = "protocol '";
    private static final long RETRY_NANOS = 100_000_000L;

    /** The parts of the current member that carry out updates. */
    public record Running(
            MemberContext context,
            GroupState state,
            Membership membership,
            ModelBundleUpdates models,
            ProtocolBundleUpdate protocol,
            TransportBundleUpdate transport) {}

    private final GroupStatus status;
    private final GroupModels models;
    private final RetainedState retained;
    private final Supplier<Optional<Running>> running;
    private final GroupContext groupContext;
    private final Map<String, Registration> limits = new LinkedHashMap<>();
    private final Map<Chain, CompletableFuture<Boolean>> last = new EnumMap<>(Chain.class);

    /** @param running the current member; empty between two incarnations */
    public BundleUpdates(
            GroupContext groupContext,
            GroupModels models,
            RetainedState retained,
            Supplier<Optional<Running>> running) {
        this.status = groupContext.status();
        this.models = models;
        this.retained = retained;
        this.running = running;
        this.groupContext = groupContext;
    }

    /**
     * A module is about to be removed.
     *
     * @return true when the group no longer uses it and waits for another version; false if the group can't continue
     *     without it
     */
    public CompletableFuture<Boolean> moduleRemoving(Object module) {
        if (module instanceof ModelFactory factory) {
            return enqueue(Chain.MODULES, () -> modelRemoving(factory));
        }
        if (module instanceof ProtocolFactory factory) {
            // Immediately: other commands may take long, and a vote for this protocol may come first.
            groupContext.modules().remember(factory);
            return enqueue(Chain.MODULES, () -> protocolRemoving(factory));
        }
        if (module instanceof Transport transport) {
            return enqueue(Chain.TRANSPORT, () -> transportRemoving(transport));
        }
        return CompletableFuture.completedFuture(true);
    }

    /**
     * A module was added.
     *
     * @return true when the group uses it or does not need it; false if the group can't continue with it
     */
    public CompletableFuture<Boolean> moduleAdded(Object module) {
        if (module instanceof ModelFactory factory) {
            return enqueue(Chain.MODULES, () -> modelAdded(factory));
        }
        if (module instanceof ProtocolFactory factory) {
            return enqueue(Chain.MODULES, () -> protocolAdded(factory));
        }
        if (module instanceof Transport transport) {
            return enqueue(Chain.TRANSPORT, () -> transportAdded(transport));
        }
        return CompletableFuture.completedFuture(true);
    }

    /**
     * Returns true if no member can start now because a module is missing. Then {@code retry} runs when the module may
     * be back.
     */
    public boolean delayStart(Runnable retry) {
        List<String> absent = missingModules();
        if (absent.isEmpty()) {
            return false;
        }
        String waits = "waiting for the bundles of " + String.join(", ", absent);
        if (!status.stateDetail().endsWith(waits)) {
            status.state(Group.State.JOINING, status.stateDetail() + "; " + waits);
        }
        groupContext.environment().after(RETRY_NANOS, retry);
        return true;
    }

    /**
     * Ends a member that started while a module was being removed, or gives it a model that was installed meanwhile.
     */
    public void endIfModuleMissing(MemberContext begun) {
        List<String> absent = missingModules();
        if (!absent.isEmpty()) {
            begun.finish(End.MUST_REJOIN, String.join(", ", absent) + " went away");
        } else {
            running.get().ifPresent(member -> member.models().followInstalled());
        }
    }

    /** Without its transport or protocol, a member can't agree on a view, and would only wait for the timeout. */
    public void endIfUnableToLeave() {
        if (isAway(status.transport())
                || groupContext.modules().isAway(status.stack().protocol())) {
            renew("the node is suspended while its transport or protocol is missing");
        }
    }

    /** The missing modules that a member needs before it can start. */
    private List<String> missingModules() {
        List<String> all = new ArrayList<>();
        models.absent().forEach(name -> all.add("model '" + name + "'"));
        if (isAway(status.transport())) {
            all.add(TRANSPORT);
        }
        String protocol = status.stack().protocol();
        // A faulty protocol may never return, and it takes a member to force another one.
        if (groupContext.modules().isAway(protocol)
                && status.failureOf(protocol).isEmpty()) {
            all.add(PROTOCOL + protocol + "'");
        }
        return all;
    }

    /**
     * The commands of a chain run one after the other, so that two quick updates of a bundle can't overtake each other.
     * The transport has a separate chain, since the other commands may need it.
     */
    private enum Chain {
        MODULES,
        TRANSPORT
    }

    private synchronized CompletableFuture<Boolean> enqueue(Chain chain, Supplier<CompletableFuture<Boolean>> command) {
        CompletableFuture<Boolean> next = last.getOrDefault(chain, CompletableFuture.completedFuture(true))
                .handle((done, failure) -> true)
                .thenCompose(before -> command.get())
                .exceptionally(failure -> {
                    LOG.error(
                            "CONSORT-H606 group={} a module can't be replaced in place",
                            groupContext.requestedSettings().name(),
                            failure);
                    return false;
                });
        last.put(chain, next);
        return next;
    }

    private CompletableFuture<Boolean> modelRemoving(ModelFactory factory) {
        Optional<ModelSlot> slot = models.slotOf(factory);
        if (slot.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        String what = "model '" + slot.get().name() + "'";
        boolean wasEnabled = slot.get().isEnabled();
        if (wasEnabled) {
            if (groupContext.settings().replaceNanos() == 0) {
                return CompletableFuture.completedFuture(false);
            }
            startTimeout(what);
        }
        CompletableFuture<Boolean> gone = new CompletableFuture<>();
        if (!runInMember((member, done) -> member.models().removing(slot.get(), done), gone)) {
            slot.get().leave(ModelBundleUpdates.refusal(slot.get().name()));
            gone.complete(true);
        }
        CompletableFuture<Boolean> released =
                gone.thenCompose(may -> retained.detachFromModels().thenApply(done -> may));
        return released.whenComplete((may, failure) -> {
            if (failure != null || !may || (wasEnabled && !slot.get().isEnabled())) {
                cancelTimeout(what);
            } else if (!wasEnabled && slot.get().isEnabled()) {
                startTimeout(what);
            }
        });
    }

    private CompletableFuture<Boolean> modelAdded(ModelFactory factory) {
        Optional<ModelSlot> slot = models.slot(factory.name());
        if (slot.flatMap(ModelSlot::model).isPresent()) {
            return CompletableFuture.completedFuture(true);
        }
        if (slot.isEmpty() || !slot.get().isEnabled()) {
            return install(factory);
        }
        if (!slot.get().isCompatibleWith(factory)) {
            LOG.warn(
                    "CONSORT-H607 group={} model={} its new version has a different API type: this node leaves"
                            + " and rejoins",
                    groupContext.requestedSettings().name(),
                    factory.name());
            return CompletableFuture.completedFuture(false);
        }
        ModuleVersion next = new ModuleVersion(factory.name(), factory.wire());
        Optional<String> clash = next.mismatch("model", slot.get().wireVersion())
                .or(() -> status.versions().stream()
                        .filter(each -> each.module().equals(next.name()))
                        .findFirst()
                        .flatMap(each -> next.below(each.level())));
        if (clash.isPresent()) {
            LOG.error(
                    "CONSORT-H605 group={} {}", groupContext.requestedSettings().name(), clash.get());
            running.get()
                    .ifPresent(member -> member.context()
                            .execute(() ->
                                    member.context().eject(member.context().self(), clash.get())));
            return CompletableFuture.completedFuture(true);
        }
        slot.get().enter(factory);
        CompletableFuture<Boolean> back = new CompletableFuture<>();
        if (!runInMember((member, done) -> member.models().added(slot.get(), done), back)) {
            back.complete(true);
        }
        return back.thenApply(serves -> {
            slot.get().serve();
            cancelTimeout("model '" + factory.name() + "'");
            return serves;
        });
    }

    /** Prepares a model that the group does not have. It starts when the version levels are raised. */
    private CompletableFuture<Boolean> install(ModelFactory factory) {
        List<String> allowed = groupContext.settings().abstractions();
        if (!allowed.isEmpty() && !allowed.contains(factory.name())) {
            LOG.info(
                    "group={} model={} is not used, because the setting 'abstractions' does not list it",
                    groupContext.requestedSettings().name(),
                    factory.name());
            return CompletableFuture.completedFuture(true);
        }
        try {
            models.install(factory);
        } catch (RuntimeException | LinkageError e) {
            ModelBundleUpdates.logIgnored(groupContext.requestedSettings().name(), factory.name(), e);
            return CompletableFuture.completedFuture(true);
        }
        CompletableFuture<Boolean> ready = new CompletableFuture<>();
        BiConsumer<Running, CompletableFuture<Boolean>> create = (member, done) -> {
            member.models().followInstalled();
            done.complete(true);
        };
        return runInMember(create, ready) ? ready : CompletableFuture.completedFuture(true);
    }

    private CompletableFuture<Boolean> protocolRemoving(ProtocolFactory factory) {
        String type = factory.type();
        if (groupContext.settings().replaceNanos() == 0) {
            groupContext.modules().giveUp(type);
            return CompletableFuture.completedFuture(!type.equals(status.stack().protocol()));
        }
        String what = PROTOCOL + type + "'";
        startTimeout(what);
        CompletableFuture<Boolean> gone = new CompletableFuture<>();
        if (!runInMember((member, done) -> member.protocol().removing(factory, done), gone)) {
            gone.complete(true);
        }
        return gone.whenComplete((may, failure) -> {
            if (failure != null || !may) {
                cancelTimeout(what);
            }
        });
    }

    private CompletableFuture<Boolean> protocolAdded(ProtocolFactory factory) {
        cancelTimeout(PROTOCOL + factory.type() + "'");
        boolean hadFailed = status.forgetFailure(factory.type());
        CompletableFuture<Boolean> back = new CompletableFuture<>();
        if (!runInMember((member, done) -> member.protocol().added(factory, hadFailed, done), back)) {
            back.complete(true);
        }
        return back;
    }

    private CompletableFuture<Boolean> transportRemoving(Transport transport) {
        return groupContext
                .modules()
                .transportOf(transport)
                .map(used -> isNeeded(used) ? leave(used) : suspendUnused(used).thenApply(done -> true))
                .orElseGet(() -> CompletableFuture.completedFuture(true));
    }

    private CompletableFuture<Boolean> leave(UpdatableTransport needed) {
        if (groupContext.settings().replaceNanos() == 0) {
            return CompletableFuture.completedFuture(false);
        }
        needed.leave();
        startTimeout(TRANSPORT);
        CompletableFuture<Boolean> gone = new CompletableFuture<>();
        Optional<UpdatableChannel> channel = needed.channel();
        if (channel.isEmpty()
                || !runInMember((member, done) -> member.transport().removing(channel.get(), done), gone)) {
            gone.complete(true);
        }
        return gone.whenComplete((may, failure) -> limitPause());
    }

    /** The limit ends only a member that is paused. If the process has stalled, it may have passed before that. */
    private synchronized void limitPause() {
        if (!limits.containsKey(TRANSPORT)) {
            startTimeout(TRANSPORT);
        }
    }

    private boolean isAway(String transport) {
        return groupContext.modules().hasTransport(transport)
                && groupContext.modules().transport(transport).isAway();
    }

    /** Whether the group runs on a transport, or its member still runs on that transport's thread. */
    private boolean isNeeded(UpdatableTransport transport) {
        boolean isInUse = transport
                .channel()
                .filter(channel -> running.get()
                        .filter(member -> member.context().executor().isOn(channel))
                        .isPresent())
                .isPresent();
        return isInUse || groupContext.modules().transport(status.transport()) == transport;
    }

    /**
     * Removes a transport on which other nodes may only look for the group. Its links break, and are restored with the
     * next version.
     */
    private static CompletableFuture<Void> suspendUnused(UpdatableTransport transport) {
        transport.leave();
        return transport
                .channel()
                .map(UpdatableChannel::freezeSoon)
                .orElseGet(() -> CompletableFuture.completedFuture(null));
    }

    private CompletableFuture<Boolean> transportAdded(Transport transport) {
        Optional<UpdatableTransport> found = groupContext.modules().transportFor(transport);
        if (found.isEmpty()) {
            return CompletableFuture.completedFuture(true);
        }
        UpdatableTransport waiting = found.get();
        if (!waiting.isCompatibleWith(transport)) {
            LOG.warn(
                    "CONSORT-H608 group={} transport={} has a new address, {} instead of {}: this node rejoins with its state",
                    groupContext.requestedSettings().name(),
                    waiting.type(),
                    transport.address(),
                    waiting.address());
            return renew("its transport has a new address").thenApply(ended -> {
                enter(waiting, transport);
                return true;
            });
        }
        enter(waiting, transport);

        CompletableFuture<Boolean> back = new CompletableFuture<>();
        BiConsumer<Running, CompletableFuture<Boolean>> goOn = (member, done) -> {
            member.transport().resumed();
            done.complete(true);
        };
        if (!runInMember(goOn, back)) {
            back.complete(true);
        }
        return back;
    }

    private void enter(UpdatableTransport waiting, Transport next) {
        cancelTimeout(TRANSPORT);
        waiting.enter(next);
    }

    /** Ends the current member, which retains its state for the next one. Completes when it has ended. */
    private CompletableFuture<Void> renew(String why) {
        MemberContext member = running.get().map(Running::context).orElse(null);
        if (member == null) {
            return CompletableFuture.completedFuture(null);
        }
        if (!renewIfPaused(member, why)) {
            member.execute(() -> member.finish(End.MUST_REJOIN, why));
        }
        return member.over();
    }

    /** A member that waits for its transport has no thread, so the caller's thread ends it. */
    private static boolean renewIfPaused(MemberContext member, String why) {
        boolean isPaused = member.executor()
                .channel()
                .filter(UpdatableChannel::closeIfSuspended)
                .isPresent();
        if (isPaused) {
            member.finish(End.MUST_REJOIN, why);
        }
        return isPaused;
    }

    /**
     * Queues a command for the current member's thread. Returns false if there is no member. {@code done} completes
     * with true if the member ends first.
     */
    private boolean runInMember(
            BiConsumer<Running, CompletableFuture<Boolean>> command, CompletableFuture<Boolean> done) {
        Optional<Running> member = running.get();
        member.ifPresent(present -> {
            present.context().execute(() -> command.accept(present, done));
            present.context().over().thenRun(() -> done.complete(true));
        });
        return member.isPresent();
    }

    private synchronized void startTimeout(String what) {
        long limit = groupContext.settings().replaceNanos();
        LOG.info(
                "group={} {} is being replaced",
                groupContext.requestedSettings().name(),
                what);
        limits.put(what, groupContext.environment().after(limit, () -> timedOut(what, limit)));
    }

    private synchronized void cancelTimeout(String what) {
        Registration limit = limits.remove(what);
        if (limit != null) {
            limit.close();
        } else {
            // It was missing for too long, which was reported, and this member stayed since no other had the state. So
            // report the state again.
            running.get().ifPresent(member -> member.context().execute(() -> reportStatus(member)));
        }
    }

    private static void reportStatus(Running member) {
        if (member.context().isServing()) {
            member.context().statusChanged();
        }
    }

    private void timedOut(String what, long limit) {
        synchronized (this) {
            if (limits.remove(what) == null) {
                return;
            }
        }
        if (what.startsWith(PROTOCOL)) {
            groupContext.modules().giveUp(what.substring(PROTOCOL.length(), what.length() - 1));
        }
        String why = what + " has been unavailable for more than replace.limit.ms=" + limit / 1_000_000
                + ": its bundle was stopped, or its new version does not start; see the log";
        Optional<Running> member = running.get();
        if (member.isPresent() && what.equals(TRANSPORT)) {
            renewIfPaused(member.get().context(), why);
        } else {
            member.ifPresent(present -> present.context().execute(() -> leave(present, why)));
        }
    }

    private static void leave(Running member, String why) {
        if (member.protocol().absent().isPresent()) {
            member.membership().endUnlessAlone(why);
        } else if (member.state().missingModel().isPresent()) {
            member.context().eject(member.context().self(), why);
        }
    }
}
