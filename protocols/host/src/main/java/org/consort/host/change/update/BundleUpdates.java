package org.consort.host.change.update;

import java.util.ArrayList;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.consort.Group;
import org.consort.Registration;
import org.consort.host.base.network.TransportAddress;
import org.consort.host.base.network.UpdatableChannel;
import org.consort.host.base.network.UpdatableTransport;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.context.GroupStatus;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.ModelStandIn;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.models.GroupModels;
import org.consort.host.kernel.models.ModelSlot;
import org.consort.host.kernel.modules.GroupModules;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.RetainedState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;
import org.slf4j.Logger;

/**
 * Keeps a running group on the currently installed versions of its models, protocol and transports, so that their
 * bundles can be updated without a restart. After any change, it compares the versions that the group uses with the
 * preferred installed versions. It <em>releases</em> each version that is outdated, and then <em>adopts</em> each
 * version that is missing. No step depends on which change has triggered it, so the order of the changes does not
 * matter. If a module is missing for longer than {@code replace.limit.ms}, this node leaves the group until it has the
 * modules that the group needs. Thread-safe.
 */
public final class BundleUpdates {

    private static final Logger LOG = PlainTextLogger.of(BundleUpdates.class);

    private static final long RETRY_NANOS = 100_000_000L;

    /** A few attempts to open a channel may fail while the previous channel is closing. */
    private static final int CHANNEL_ATTEMPTS = 20;

    private enum Layer {
        MODEL,
        PROTOCOL,
        TRANSPORT
    }

    private record Missing(Layer layer, String name) {
        @Override
        public String toString() {
            return layer.name().toLowerCase(Locale.ROOT) + " '" + name + "'";
        }
    }

    /**
     * A sequence of update steps that run one after the other. Transports have their own sequence, because the steps
     * for other modules may need a transport.
     */
    private enum Chain {
        MODULES,
        TRANSPORTS
    }

    /** The components of the current member that carry out updates. */
    public record Running(
            MemberContext context,
            GroupState state,
            Membership membership,
            ModelBundleUpdates models,
            ProtocolBundleUpdate protocol,
            TransportBundleUpdate transport) {}

    private final GroupStatus status;
    private final GroupModules modules;
    private final GroupModels models;
    private final RetainedState retained;
    private final Supplier<Optional<Running>> running;
    private final GroupContext groupContext;
    private final Map<Missing, Registration> limits = new LinkedHashMap<>();
    private final Map<Chain, CompletableFuture<Boolean>> last = new EnumMap<>(Chain.class);

    /**
     * The names of the models that the setting {@code abstractions} excludes, and for which that has already been
     * logged.
     */
    private final Set<String> unlisted = ConcurrentHashMap.newKeySet();

    private final AtomicInteger channelFailures = new AtomicInteger();

    /** @param running supplies the current member; empty between two incarnations */
    public BundleUpdates(
            GroupContext groupContext,
            GroupModels models,
            RetainedState retained,
            Supplier<Optional<Running>> running) {
        this.status = groupContext.status();
        this.modules = groupContext.modules();
        this.models = models;
        this.retained = retained;
        this.running = running;
        this.groupContext = groupContext;
        onRejection(this::reconcile);
    }

    /** See {@link org.consort.host.ConsortNode#onModuleRejected}. */
    public void onRejection(Runnable action) {
        // The action runs later, because a version is often rejected in the middle of an update step.
        modules.onRejection(() -> groupContext.environment().after(0, action));
    }

    /** See {@link org.consort.host.ConsortNode#reconcileModules}. */
    public CompletableFuture<Boolean> reconcile() {
        return reconcile(Chain.TRANSPORTS).thenCombine(reconcile(Chain.MODULES), Boolean::logicalAnd);
    }

    /** See {@link org.consort.host.ConsortNode#releaseModule}. */
    public CompletableFuture<Boolean> release(Object module) {
        modules.withdraw(module);
        Chain chain = module instanceof Transport ? Chain.TRANSPORTS : Chain.MODULES;
        return enqueue(chain, () -> releaseOutdated(chain));
    }

    private CompletableFuture<Boolean> reconcile(Chain chain) {
        return enqueue(chain, () -> andThen(releaseOutdated(chain), () -> adoptInstalled(chain)));
    }

    private CompletableFuture<Boolean> releaseOutdated(Chain chain) {
        return chain == Chain.TRANSPORTS
                ? inTurn(modules.usedTransports(), this::releaseTransport)
                : andThen(
                        inTurn(modules.takeOutdatedProtocols(), this::releaseProtocol),
                        () -> inTurn(models.slots(), this::releaseModel));
    }

    private CompletableFuture<Boolean> adoptInstalled(Chain chain) {
        return chain == Chain.TRANSPORTS
                ? inTurn(modules.usedTransports(), this::adoptTransport)
                : andThen(
                        inTurn(modules.installedProtocolTypes(), this::adoptProtocol),
                        () -> inTurn(modules.installedModels().keySet(), this::adoptModel));
    }

    private synchronized CompletableFuture<Boolean> enqueue(Chain chain, Supplier<CompletableFuture<Boolean>> step) {
        CompletableFuture<Boolean> next = last.getOrDefault(chain, inPlace())
                .thenCompose(before -> step.get())
                .whenComplete((isInPlace, failure) -> updateLimits())
                .exceptionally(failure -> {
                    LOG.error("CONSORT-H606 group={} a module can't be replaced in place", group(), failure);
                    return false;
                });
        last.put(chain, next);
        return next;
    }

    /** Runs the step for each item in sequence, and stops at the first result that is false. */
    private static <T> CompletableFuture<Boolean> inTurn(
            Collection<T> items, Function<T, CompletableFuture<Boolean>> step) {
        CompletableFuture<Boolean> result = inPlace();
        for (T item : items) {
            result = andThen(result, () -> step.apply(item));
        }
        return result;
    }

    private static CompletableFuture<Boolean> andThen(
            CompletableFuture<Boolean> first, Supplier<CompletableFuture<Boolean>> second) {
        return first.thenCompose(isInPlace -> isInPlace ? second.get() : first);
    }

    private static CompletableFuture<Boolean> inPlace() {
        return CompletableFuture.completedFuture(true);
    }

    private String group() {
        return groupContext.requestedSettings().name();
    }

    // ---- starting a member

    /**
     * Returns true if no member can start now because a module is missing. In that case, {@code retry} is scheduled to
     * run after a short delay.
     */
    public boolean delayStart(List<String> seeds, Runnable retry) {
        if (isOverdue(status.transport())) {
            // Falls back to a transport of the seeds. The group may have moved to another transport meanwhile, and its
            // members also answer on the transport of the seeds.
            seeds.stream()
                    .map(seed -> TransportAddress.parse(
                            seed, groupContext.requestedSettings().transport()))
                    .map(TransportAddress::transport)
                    .filter(this::isUsable)
                    .findFirst()
                    .ifPresent(status::setTransport);
        }
        String absent = missingAtStart();
        if (absent.isEmpty()) {
            return false;
        }
        String waits = "waiting for the bundles of " + absent;
        if (!status.stateDetail().endsWith(waits)) {
            status.state(Group.State.JOINING, status.stateDetail() + "; " + waits);
        }
        groupContext.environment().after(RETRY_NANOS, retry);
        return true;
    }

    /** Called when a transport has opened the first channel of a member. */
    public void channelOpened(String transport) {
        channelFailures.set(0);
        modules.installedTransport(transport).ifPresent(modules::forgetRejection);
    }

    /** Called when a transport could not open the first channel of a member. Rejects it if that keeps happening. */
    public void channelFailed(String transport, Throwable failure) {
        if (channelFailures.incrementAndGet() % CHANNEL_ATTEMPTS == 0) {
            modules.installedTransport(transport)
                    .filter(any -> isUsable(transport))
                    .ifPresent(module -> modules.reject(module, "it can't open a channel: " + failure));
        }
    }

    private synchronized boolean isOverdue(String transport) {
        return modules.isTransportAway(transport) && !limits.containsKey(new Missing(Layer.TRANSPORT, transport));
    }

    private boolean isUsable(String transport) {
        return !modules.isTransportAway(transport)
                && modules.installedTransport(transport)
                        .filter(open ->
                                groupContext.security().refusal(transport, open).isEmpty())
                        .isPresent();
    }

    /**
     * Ends a member that has started while a module was being removed. Otherwise gives the member any model that was
     * installed meanwhile.
     */
    public void endIfModuleMissing(MemberContext begun) {
        String absent = missingAtStart();
        if (!absent.isEmpty()) {
            begun.finish(End.MUST_REJOIN, absent + " went away");
        } else if (running.get().stream()
                .flatMap(member -> member.state().machines().all().stream())
                .anyMatch(model -> model.machine() instanceof ModelStandIn)) {
            begun.finish(End.MUST_REJOIN, "a model was replaced while the member started");
        } else {
            running.get().ifPresent(member -> member.models().followInstalled());
        }
    }

    /**
     * Ends the member at once if its transport or protocol is missing. Without them it can't agree on a view in order
     * to leave, and would only wait for the timeout.
     */
    public void endIfUnableToLeave() {
        if (modules.isTransportAway(status.transport())
                || modules.isAway(status.stack().protocol())) {
            renew("the node is suspended while its transport or protocol is missing");
        }
    }

    /**
     * Returns the names of the missing modules that a member has to wait for before it starts, or an empty string if
     * there are none.
     */
    private String missingAtStart() {
        List<Missing> all = new ArrayList<>();
        models.absent().forEach(name -> all.add(new Missing(Layer.MODEL, name)));
        if (modules.isTransportAway(status.transport())) {
            all.add(new Missing(Layer.TRANSPORT, status.transport()));
        }
        String protocol = status.stack().protocol();
        // The start does not wait for a protocol that has failed or was given up, because only a running member can ask
        // the group for its current protocol, or force another protocol.
        if (modules.isAway(protocol)
                && !modules.isGivenUp(protocol)
                && status.failureOf(protocol).isEmpty()) {
            all.add(new Missing(Layer.PROTOCOL, protocol));
        }
        return all.stream().map(Missing::toString).collect(Collectors.joining(", "));
    }

    // ---- models

    private boolean isOutdated(ModelSlot slot) {
        return slot.isOutdated(modules.installedModels().get(slot.name()));
    }

    private CompletableFuture<Boolean> releaseModel(ModelSlot slot) {
        if (!isOutdated(slot)) {
            return inPlace();
        } else if (slot.isEnabled() && groupContext.settings().timing().replaceNanos() == 0) {
            return CompletableFuture.completedFuture(false);
        }
        updateLimits();
        return inMember((member, done) -> member.models().removing(slot, done))
                // Releases the model again afterwards, because the member may have ended before it released this model.
                .map(done -> done.thenCompose(may -> releaseModel(slot)))
                .orElseGet(() -> {
                    slot.leave(ModelBundleUpdates.refusal(slot.name()));
                    return inPlace();
                })
                .thenCompose(may -> retained.detachFromModels().thenApply(done -> may));
    }

    private CompletableFuture<Boolean> adoptModel(String name) {
        ModelFactory factory = modules.installedModels().get(name);
        Optional<ModelSlot> slot = models.slot(name);
        if (factory == null || slot.flatMap(ModelSlot::model).isPresent()) {
            return inPlace();
        }
        try {
            if (slot.filter(ModelSlot::isEnabled).isEmpty()) {
                // A model that has not started has no state to put at risk, so it may try again.
                modules.forgetRejection(factory);
                return install(factory);
            }
            return modules.isRejected(factory) ? inPlace() : replace(slot.get(), factory);
        } catch (RuntimeException | LinkageError e) {
            ModelBundleUpdates.logIgnored(group(), name, e);
            modules.reject(factory, "it has thrown " + e);
            return inPlace();
        }
    }

    /** Gives the saved state of a model that the group uses to another version. */
    private CompletableFuture<Boolean> replace(ModelSlot slot, ModelFactory factory) {
        if (!slot.isCompatibleWith(factory)) {
            LOG.warn(
                    "CONSORT-H607 group={} model={} its new version has a different API type: this node leaves"
                            + " and rejoins",
                    group(),
                    factory.name());
            return CompletableFuture.completedFuture(false);
        }
        ModuleVersion next = new ModuleVersion(factory.name(), factory.wire());
        // Until this node has joined, the previous version says nothing about the group's wire version.
        Optional<String> clash = next.mismatch("model", slot.wireVersion())
                .filter(any -> status.hasJoined())
                .or(() -> status.versions().stream()
                        .filter(each -> each.module().equals(next.name()))
                        .findFirst()
                        .flatMap(each -> next.below(each.level())));
        if (clash.isPresent()) {
            LOG.error("CONSORT-H605 group={} {}", group(), clash.get());
            boolean hasFallback = modules.reject(factory, clash.get());
            running.get()
                    .filter(member -> !hasFallback)
                    .ifPresent(member -> member.context()
                            .execute(() ->
                                    member.context().eject(member.context().self(), clash.get())));
            return inPlace();
        }
        slot.enter(factory);
        return inMember((member, done) -> member.models().added(slot, done))
                .orElseGet(BundleUpdates::inPlace)
                .thenApply(serves -> {
                    slot.serve();
                    reportStatus();
                    return serves;
                });
    }

    /**
     * Prepares an installed model that the group does not use yet. The model starts when the version levels are raised.
     */
    private CompletableFuture<Boolean> install(ModelFactory factory) {
        List<String> allowed = groupContext.settings().abstractions();
        if (!allowed.isEmpty() && !allowed.contains(factory.name())) {
            if (unlisted.add(factory.name())) {
                LOG.info(
                        "group={} model={} is not used, because the setting 'abstractions' does not list it",
                        group(),
                        factory.name());
            }
            return inPlace();
        }
        models.install(factory);
        return inMember((member, done) -> {
                    member.models().followInstalled();
                    done.complete(true);
                })
                .orElseGet(BundleUpdates::inPlace);
    }

    // ---- protocols

    private CompletableFuture<Boolean> releaseProtocol(ProtocolFactory outdated) {
        String type = outdated.type();
        if (groupContext.settings().timing().replaceNanos() == 0) {
            modules.giveUp(type);
            return CompletableFuture.completedFuture(!type.equals(status.stack().protocol()));
        }
        updateLimits();
        return inMember((member, done) -> member.protocol().removing(outdated, done))
                .orElseGet(BundleUpdates::inPlace);
    }

    /**
     * Adopts the installed version of a protocol. The member is notified even if the version is the same as before,
     * because it may have received a stand-in while the bundle was briefly missing.
     */
    private CompletableFuture<Boolean> adoptProtocol(String type) {
        boolean wasGivenUp = modules.isGivenUp(type);
        boolean wasUnusable = modules.adoptProtocol(type) && (status.forgetFailure(type) || wasGivenUp);
        return modules.protocol(type)
                .filter(factory -> !(factory instanceof ProtocolStandIn))
                .flatMap(factory -> inMember((member, done) -> member.protocol().installed(factory, wasUnusable, done)))
                .orElseGet(BundleUpdates::inPlace);
    }

    // ---- transports

    private CompletableFuture<Boolean> releaseTransport(UpdatableTransport transport) {
        if (!modules.isOutdated(transport)) {
            return inPlace();
        }
        boolean isNeeded = isNeeded(transport);
        if (isNeeded && groupContext.settings().timing().replaceNanos() == 0) {
            return CompletableFuture.completedFuture(false);
        }
        transport.leave();
        updateLimits();
        // A transport that the group does not run on is only used by nodes that search for the group. Its links may
        // simply break, and come up again with the next version.
        return transport
                .channel()
                .flatMap(channel -> isNeeded
                        ? inMember((member, done) -> member.transport().removing(channel, done))
                        : Optional.of(channel.freezeSoon().thenApply(done -> true)))
                .orElseGet(BundleUpdates::inPlace);
    }

    /**
     * Returns true if the group runs on the given transport, or this node's member still runs on that transport's
     * thread.
     */
    private boolean isNeeded(UpdatableTransport transport) {
        boolean isInUse = transport
                .channel()
                .filter(channel -> running.get()
                        .filter(member -> member.context().executor().isOn(channel))
                        .isPresent())
                .isPresent();
        return isInUse || transport.name().equals(status.transport());
    }

    private CompletableFuture<Boolean> adoptTransport(UpdatableTransport waiting) {
        Transport next = modules.installedTransport(waiting.name()).orElse(null);
        if (next == null || !waiting.isAway()) {
            return inPlace();
        }
        if (!waiting.isCompatibleWith(next)) {
            LOG.warn(
                    "CONSORT-H608 group={} transport={} has a new address, {} instead of {}: this node rejoins with its state",
                    group(),
                    waiting.type(),
                    next.address(),
                    waiting.address());
            return renew("its transport has a new address").thenApply(ended -> {
                waiting.enter(next);
                return true;
            });
        }
        try {
            waiting.enter(next);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("CONSORT-H606 group={} transport={} can't be replaced in place", group(), waiting.name(), e);
            waiting.leave();
            return CompletableFuture.completedFuture(modules.reject(next, "it can't open a channel: " + e));
        }
        updateLimits();
        reportStatus();
        return inPlace();
    }

    // ---- the member

    /** Makes the member update its status, because a module that it had reported as missing is back. */
    private void reportStatus() {
        running.get()
                .map(Running::context)
                .ifPresent(member -> member.execute(() -> {
                    if (member.isServing()) {
                        member.statusChanged();
                    }
                }));
    }

    /**
     * Ends the current member so that it rejoins, retaining its state for the next incarnation. The future completes
     * when the member has ended.
     */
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

    /**
     * Ends the member if it is paused waiting for its transport, and returns true in that case. Such a member has no
     * thread, so it is ended on the calling thread.
     */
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
     * Queues a command on the current member's thread, and returns its future, or empty if there is no member. The
     * future completes with true if the member ends before the command completes it.
     */
    private Optional<CompletableFuture<Boolean>> inMember(BiConsumer<Running, CompletableFuture<Boolean>> command) {
        return running.get().map(member -> {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            member.context().execute(() -> command.accept(member, done));
            return done.applyToEither(member.context().over().thenApply(ended -> true), result -> result);
        });
    }

    // ---- timeouts for missing or outdated modules (the setting replace.limit.ms)

    /**
     * Starts a timeout for each module that is now missing or outdated, and cancels the timeouts of all other modules.
     */
    private synchronized void updateLimits() {
        List<Missing> missing = new ArrayList<>();
        models.slots().stream()
                .filter(slot -> slot.isEnabled() && (slot.model().isEmpty() || isOutdated(slot)))
                .forEach(slot -> missing.add(new Missing(Layer.MODEL, slot.name())));
        modules.protocolTypes().stream()
                .filter(modules::isAway)
                .forEach(type -> missing.add(new Missing(Layer.PROTOCOL, type)));
        modules.usedTransports().stream()
                .filter(transport -> transport.isAway() && isNeeded(transport))
                .forEach(transport -> missing.add(new Missing(Layer.TRANSPORT, transport.name())));
        limits.forEach((module, limit) -> {
            if (!missing.contains(module)) {
                limit.close();
            }
        });
        limits.keySet().retainAll(missing);
        missing.forEach(module -> limits.computeIfAbsent(module, this::startLimit));
    }

    private Registration startLimit(Missing module) {
        LOG.info("group={} {} is being replaced", group(), module);
        return groupContext
                .environment()
                .after(groupContext.settings().timing().replaceNanos(), () -> timedOut(module));
    }

    private void timedOut(Missing module) {
        synchronized (this) {
            if (limits.remove(module) == null) {
                return;
            }
        }
        String why = module + " has been unavailable for more than replace.limit.ms="
                + groupContext.settings().timing().replaceNanos() / 1_000_000
                + ": its bundle was stopped, or its new version does not start; see the log";
        if (module.layer == Layer.TRANSPORT) {
            running.get().ifPresent(member -> renewIfPaused(member.context(), why));
            return;
        } else if (module.layer == Layer.PROTOCOL) {
            modules.giveUp(module.name);
        } else if (!status.hasJoined()
                && retained.index() == 0
                && groupContext.settings().abstractions().isEmpty()) {
            // Disables the model. This node has never joined, so it has only assumed that the group uses the model.
            models.slot(module.name).filter(slot -> slot.model().isEmpty()).ifPresent(slot -> slot.setEnabled(false));
        }
        running.get().ifPresent(member -> member.context().execute(() -> leave(member, why)));
    }

    private static void leave(Running member, String why) {
        if (member.protocol()
                .absent()
                .filter(member.context().modules()::isGivenUp)
                .isPresent()) {
            member.membership().endUnlessAlone(why);
        } else if (member.state().missingModel().isPresent()) {
            member.context().eject(member.context().self(), why);
        }
    }
}
