package org.consort.demo.driver;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.List;
import org.consort.internal.FileTrees;

/**
 * The demo's folder. It contains a home for each container, created from the distribution and configured with free
 * ports.
 */
final class Workspace {

    /** The group that the members form. */
    static final String GROUP = "demo";

    private final Path base;
    private final Path folder;
    private final String transport;
    private final boolean usesRatis;
    private final List<String> addresses;

    private Workspace(Options options, Path folder, List<String> addresses) {
        this.base = options.base();
        this.transport = options.transport();
        this.usesRatis = options.protocols().contains("ratis");
        this.folder = folder;
        this.addresses = addresses;
    }

    static Workspace prepare(Options options, int containers) throws IOException {
        Path folder = options.folder().isPresent()
                ? Files.createDirectories(options.folder().get())
                : Files.createTempDirectory("consort-demo-");
        return new Workspace(options, folder, freeAddresses(containers));
    }

    Path folder() {
        return folder;
    }

    Path socket() {
        return folder.resolve("driver.sock");
    }

    /** Creates the home of a container. Container numbers start at 0. */
    Path home(int number, String name) throws IOException {
        Path home = folder.resolve(name);
        Path etc = Files.createDirectories(home.resolve("etc"));
        for (String own : new String[] {"log", "run", "deploy", "cache", "data"}) {
            Files.createDirectories(home.resolve(own));
        }
        Files.copy(
                base.resolve("etc/container.properties"),
                etc.resolve("container.properties"),
                StandardCopyOption.REPLACE_EXISTING);
        Files.copy(
                base.resolve("demo/consort-demo.jar"),
                home.resolve("deploy/consort-demo.jar"),
                StandardCopyOption.REPLACE_EXISTING);
        if (usesRatis) {
            Files.copy(
                    base.resolve("examples/consort-ratis.jar"),
                    home.resolve("deploy/consort-ratis.jar"),
                    StandardCopyOption.REPLACE_EXISTING);
        }
        write(etc.resolve("org.consort.node.cfg"), "name = " + name);
        write(
                etc.resolve("org.consort.transport." + transport + "-main.cfg"),
                "bind = 127.0.0.1",
                "port = " + portOf(addresses.get(number)));
        write(
                etc.resolve("org.consort.group-" + GROUP + ".cfg"),
                "name = " + GROUP,
                "transport = " + transport,
                "abstractions = control",
                "seeds = " + String.join(", ", addresses));
        write(etc.resolve("org.consort.demo.cfg"), "member = " + name, "socket = " + socket());
        return home;
    }

    /** Deletes the demo's folder with all its contents. */
    void clear() throws IOException {
        FileTrees.delete(folder);
    }

    private static void write(Path file, String... lines) throws IOException {
        Files.write(file, List.of(lines));
    }

    private static String portOf(String address) {
        return address.substring(address.lastIndexOf(':') + 1);
    }

    /**
     * Finds ports that are free now. They will probably be free a moment later; if one is not, the container reports
     * it.
     */
    private static List<String> freeAddresses(int count) throws IOException {
        List<ServerSocket> sockets = new ArrayList<>();
        List<String> addresses = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                ServerSocket socket = new ServerSocket();
                sockets.add(socket);
                socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0));
                addresses.add("127.0.0.1:" + socket.getLocalPort());
            }
        } finally {
            for (ServerSocket socket : sockets) {
                socket.close();
            }
        }
        return List.copyOf(addresses);
    }
}
