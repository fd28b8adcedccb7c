package org.consort.host.kernel.modules;

import java.lang.ref.WeakReference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/**
 * A node's modules in the order in which one group prefers them: the highest version that works comes first. A version
 * that the group has rejected comes after all others. If it has rejected them all, the last one stays first, so that
 * the group does not switch back and forth. Thread-safe.
 */
public final class WorkingModules implements ModuleRegistry {

    /**
     * A version of a module that has failed in a group.
     *
     * @param module the factory or the transport
     * @param isReplaced true if the group prefers another version
     */
    public record Rejection(Object module, String why, boolean isReplaced) {}

    /** The reference is weak, so that the module's bundle can be unloaded. */
    private record Failed(WeakReference<Object> module, String why) {}

    private final ModuleRegistry installed;

    /** The rejected versions, the latest first. */
    private final List<Failed> failed = new CopyOnWriteArrayList<>();

    public WorkingModules(ModuleRegistry installed) {
        this.installed = installed;
    }

    /** Returns a copy whose rejections do not affect the group. */
    public WorkingModules copy() {
        WorkingModules copy = new WorkingModules(installed);
        copy.failed.addAll(failed);
        return copy;
    }

    /** Records that a version has failed. The first reason is kept. */
    synchronized void reject(Object module, String why) {
        failed.removeIf(each -> each.module.get() == null);
        if (!isRejected(module)) {
            failed.add(0, new Failed(new WeakReference<>(module), why));
        }
    }

    synchronized void forget(Object module) {
        failed.removeIf(each -> each.module.get() == module);
    }

    boolean isRejected(Object module) {
        return rank(module) > 0;
    }

    /** Returns true if another version of this module is installed, and has not been rejected. */
    boolean hasFallback(Object module) {
        return versionsOf(module).stream().anyMatch(other -> other != module && !isRejected(other));
    }

    /** Returns the versions that the group has rejected. Some may have been uninstalled since. */
    public List<Rejection> rejections() {
        List<Rejection> all = new ArrayList<>();
        for (Failed each : failed) {
            Object module = each.module.get();
            if (module != null) {
                all.add(new Rejection(module, each.why, versionsOf(module).get(0) != module));
            }
        }
        return all;
    }

    /**
     * Tries each version until one works, and rejects those before it. If none works, a refusal of the settings is
     * thrown, or else the first failure. A version that only refuses the settings is not rejected in that case, because
     * the settings are at fault.
     */
    @Override
    public <T> void useFirstThatWorks(T preferred, Consumer<T> use) {
        List<Map.Entry<T, Throwable>> failures = new ArrayList<>();
        for (T version : versionsOf(preferred)) {
            try {
                use.accept(version);
            } catch (RuntimeException | LinkageError e) {
                failures.add(Map.entry(version, e));
                continue;
            }
            failures.forEach(failure -> reject(failure.getKey(), "it has thrown " + failure.getValue()));
            forget(version);
            return;
        }
        Optional<IllegalArgumentException> refusal = Optional.empty();
        for (Map.Entry<T, Throwable> failure : failures) {
            if (failure.getValue() instanceof IllegalArgumentException e) {
                refusal = refusal.or(() -> Optional.of(e));
            } else {
                reject(failure.getKey(), "it has thrown " + failure.getValue());
            }
        }
        Throwable first = refusal.isPresent() ? refusal.get() : failures.get(0).getValue();
        if (first instanceof LinkageError error) {
            throw error;
        }
        throw (RuntimeException) first;
    }

    /**
     * Returns the installed versions of a module, the preferred one first, or only the module if it is not among them.
     */
    @SuppressWarnings("unchecked") // Each branch returns modules of the argument's kind.
    private <T> List<T> versionsOf(T module) {
        List<List<?>> byName = new ArrayList<>();
        if (module instanceof Transport) {
            installed.openTransports().keySet().forEach(name -> byName.add(transports(name)));
        } else if (module instanceof ModelFactory model) {
            byName.add(abstractions().stream()
                    .filter(each -> each.name().equals(model.name()))
                    .toList());
        } else if (module instanceof ProtocolFactory protocol) {
            byName.add(protocols().stream()
                    .filter(each -> each.type().equals(protocol.type()))
                    .toList());
        }
        return (List<T>) byName.stream()
                .filter(versions -> isDynamic() && versions.stream().anyMatch(each -> each == module))
                .findFirst()
                .orElse(List.of(module));
    }

    private int rank(Object module) {
        int rank = 0;
        for (Failed each : failed) {
            rank++;
            if (each.module.get() == module) {
                return rank;
            }
        }
        return 0;
    }

    private <T> List<T> inOrder(List<T> highestFirst) {
        if (failed.isEmpty() || !isDynamic()) {
            return highestFirst;
        }
        synchronized (this) {
            return highestFirst.stream()
                    .sorted(Comparator.comparingInt(this::rank))
                    .toList();
        }
    }

    @Override
    public List<ProtocolFactory> protocols() {
        return inOrder(installed.protocols());
    }

    @Override
    public List<ModelFactory> abstractions() {
        return inOrder(installed.abstractions());
    }

    @Override
    public List<Transport> transports(String name) {
        return inOrder(installed.transports(name));
    }

    @Override
    public Transport transport(String name) {
        return preferred(name, installed.transport(name));
    }

    @Override
    public Map<String, Transport> openTransports() {
        Map<String, Transport> open = new TreeMap<>(installed.openTransports());
        open.replaceAll(this::preferred);
        return open;
    }

    private Transport preferred(String name, Transport highest) {
        return isRejected(highest) ? transports(name).stream().findFirst().orElse(highest) : highest;
    }

    @Override
    public boolean hasTransport(String name) {
        return installed.hasTransport(name);
    }

    @Override
    public boolean isDynamic() {
        return installed.isDynamic();
    }

    @Override
    public void close() {
        // There is nothing to close, because the modules belong to the node.
    }
}
