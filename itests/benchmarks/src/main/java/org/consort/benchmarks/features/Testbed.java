package org.consort.benchmarks.features;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.consort.benchmarks.MemberLocation;
import org.consort.benchmarks.Options;
import org.consort.benchmarks.RunFolders;

/** The running products of a section. Each product starts when a row first needs it. */
final class Testbed implements AutoCloseable {

    private final Stack stack;
    private final RunFolders folders;
    private final Map<String, Object> started = new HashMap<>();
    private final CleanUp cleanUp = new CleanUp();
    private int names;

    /** Starts one member of a product, and waits until all members have joined. */
    @FunctionalInterface
    interface Starter<T> {
        T start(MemberLocation location) throws Exception;
    }

    Testbed(Stack stack, RunFolders folders) {
        this.stack = stack;
        this.folders = folders;
    }

    Stack stack() {
        return stack;
    }

    /** Returns what was started under this name, and starts it if necessary. */
    @SuppressWarnings("unchecked") // Each name is used with one type.
    <T> T shared(String name, Callable<T> start) throws Exception {
        Object product = started.get(name);
        if (product == null) {
            product = start.call();
            started.put(name, product);
        }
        return (T) product;
    }

    /** Starts all members of a product in this JVM, each on its own thread, because they wait for each other. */
    <T> Members<T> startMembers(Options options, Starter<T> starter) throws Exception {
        Path folder = newFolders().data();
        int port = RunFolders.freePorts(stack.members());
        ExecutorService threads = Executors.newCachedThreadPool();
        try {
            CompletionService<T> starts = new ExecutorCompletionService<>(threads);
            List<Future<T>> members = new ArrayList<>();
            for (int i = 0; i < stack.members(); i++) {
                Path own = Files.createDirectory(folder.resolve("m" + i));
                MemberLocation location = new MemberLocation(i, stack.members(), port, own, options, false);
                members.add(starts.submit(() -> starter.start(location)));
            }
            // In the order of completion, so that the first failure ends the wait.
            for (int i = 0; i < members.size(); i++) {
                starts.take().get();
            }
            List<T> all = new ArrayList<>();
            for (Future<T> member : members) {
                all.add(member.get());
            }
            return new Members<>(all);
        } finally {
            threads.shutdownNow();
        }
    }

    /** Returns folders whose data folder is new and empty. */
    RunFolders newFolders() throws IOException {
        folders.create();
        return new RunFolders(Files.createTempDirectory(folders.data(), "product"), folders.logs());
    }

    /** Returns a name for a table, a service or another object that no earlier row of the section has used. */
    String newName() {
        return "x" + ++names;
    }

    /** Closes the resource at the end of the section. */
    <T extends AutoCloseable> T closeLater(T resource) {
        cleanUp.add(resource);
        return resource;
    }

    /** Returns a testbed with the same stack that shares no product with this one. */
    Testbed another() {
        return new Testbed(stack, folders);
    }

    /** Stops all products. A row that needs one afterwards starts it again. */
    @Override
    public void close() {
        cleanUp.run();
        started.clear();
    }
}
