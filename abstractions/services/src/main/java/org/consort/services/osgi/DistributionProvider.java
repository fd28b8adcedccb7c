package org.consort.services.osgi;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.Health.Problem;
import org.consort.internal.Daemons;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.Claim;
import org.consort.internal.osgi.ProblemSource;
import org.consort.internal.osgi.Provider;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;

/**
 * The distribution provider of the Remote Services specification. If several versions of this bundle are active, only
 * one runs its {@link Whiteboard}, because each would export and import every service. Thread-safe.
 */
@Component(
        service = ProblemSource.class,
        immediate = true,
        property = {
            "remote.configs.supported=consort.active",
            "remote.configs.supported=consort.hot-standby",
            "remote.intents.supported=" + Intents.BASIC,
            "remote.intents.supported=" + Intents.ASYNC
        })
public final class DistributionProvider implements ProblemSource {

    private static final Logger LOG = PlainTextLogger.of(DistributionProvider.class);
    private static final String WHAT = "the distribution provider";

    private final BundleContext context;
    private final Lock lock = new ReentrantLock();
    private final Claim claim;
    private volatile Optional<Whiteboard> whiteboard = Optional.empty();
    private volatile Optional<Problem> failure = Optional.empty();
    private boolean isClosed;

    /** Starts to export and import services, unless another version of this bundle does. */
    @Activate
    public DistributionProvider(BundleContext context) {
        this.context = context;
        lock.lock();
        try {
            claim = new Claim(
                    context, "remote services", WHAT, () -> Daemons.start(this::update, "consort-remote-services"));
            update();
        } finally {
            lock.unlock();
        }
    }

    private void update() {
        lock.lock();
        try {
            if (isClosed) {
                return;
            }
            if (claim.yieldsTo().isPresent()) {
                failure = Optional.empty();
                stop();
            } else if (whiteboard.isEmpty() && !claim.isBlocked()) {
                start();
            }
        } finally {
            lock.unlock();
        }
    }

    private void start() {
        try {
            Whiteboard next = new Whiteboard(context);
            whiteboard = Optional.of(next);
            claim.opened(next);
            next.open();
            failure = Optional.empty();
        } catch (RuntimeException | LinkageError e) {
            Problem problem = Provider.of(context.getBundle()).rejected(WHAT, "it has thrown " + e, Optional.empty());
            LOG.error("CONSORT-S101 {}", problem.message(), e);
            failure = Optional.of(problem);
            whiteboard.ifPresent(Whiteboard::close);
            whiteboard = Optional.empty();
            claim.failed(e);
        }
    }

    private void stop() {
        whiteboard.ifPresent(Whiteboard::close);
        whiteboard = Optional.empty();
        claim.closed();
    }

    @Override
    public List<Problem> problems() {
        return whiteboard
                .map(Whiteboard::problems)
                .orElseGet(() -> failure.stream().toList());
    }

    /** Withdraws all exported objects, and the proxies of all imported services. */
    @Deactivate
    public void close() {
        lock.lock();
        try {
            isClosed = true;
            stop();
            claim.close();
        } finally {
            lock.unlock();
        }
    }
}
