package org.consort.launcher.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.host.durable.backup.SavedFiles;

/** What the commands know of the states that the container in a home saves when it stops. */
public record SavedStates(Path home) {

    /** The file in a container's home that says why it has failed to save a state. It is empty if the disk is full. */
    public static final String FAILURE_FILE = "run/unsaved";

    /** Throws if the container is running, and its data directory has no room for what a stop would save. */
    public void refuseIfUnableToSave() throws IOException {
        AdminSocket socket = new AdminSocket(home);
        if (!socket.isListening() || !(socket.get("/v1/groups").get("groups") instanceof List<?> groups)) {
            return;
        }
        String root = containerRoot();
        long neededBytes = 0;
        for (Object each : groups) {
            String group = String.valueOf(((Map<?, ?>) each).get("name"));
            if (socket.get("/v1/groups/" + group + "/statistics").get("statistics") instanceof Map<?, ?> all
                    && all.get("stop.bytes") instanceof String bytes
                    && !bytes.equals("0")) {
                neededBytes += Long.parseLong(bytes);
                checkRoom(group, root, Path.of(String.valueOf(all.get("stop.directory"))), neededBytes);
            }
        }
    }

    private void checkRoom(String group, String root, Path folder, long neededBytes) throws IOException {
        Path seen = Path.of(root + folder);
        try {
            // The folder is not created here, because root may run this command for another user's container.
            Path existing = Files.exists(seen) ? seen : seen.resolve("..").normalize();
            Files.delete(Files.createTempFile(existing, "probe", ""));
            if (existing.toFile().getUsableSpace() < neededBytes) {
                throw new IOException("it needs " + (neededBytes >> 10) + " KiB of free space");
            }
        } catch (IOException e) {
            throw new IOException(
                    "the container in " + home + " keeps running, because it can't save the state of group " + group
                            + " in " + folder + " (" + e + "). Correct that, or stop it with --drop-state",
                    e);
        }
    }

    /** Returns the prefix that leads to the container's paths, because it may have other mounts than this command. */
    private String containerRoot() throws IOException {
        return ContainerProcess.in(home)
                .map(process -> "/proc/" + process.pid() + "/root")
                .filter(root -> Files.isDirectory(Path.of(root)))
                .orElse("");
    }

    /** Returns true if the stopping container has failed to save a state. */
    public boolean hasFailed() {
        return Files.exists(home.resolve(FAILURE_FILE));
    }

    /** Throws if the container {@link #hasFailed}, and says whether it still has the state. */
    public void check() throws IOException {
        if (hasFailed()) {
            String why = Files.readString(home.resolve(FAILURE_FILE)).strip();
            throw new IOException(
                    (why.isEmpty() ? "the state of a group can't be saved, because the disk is full" : why)
                            + (ContainerProcess.in(home).isPresent()
                                    ? ". The container in " + home + " exits when it has saved the state, or with"
                                            + " 'consort stop --drop-state'"
                                    : ". The container in " + home + " has exited without saving the state"));
        }
    }

    /** Deletes the saved states in the data directory of a container that is not running. */
    public static void drop(Path data) throws IOException {
        for (Path folder : HomeFolders.list(data)) {
            String name = String.valueOf(folder.getFileName());
            if (name.startsWith("log-")) {
                try (Disk disk = new JvmDisk(folder)) {
                    if (SavedFiles.deleteAll(disk)) {
                        System.out.println("dropped this node's state of group " + name.substring("log-".length()));
                    }
                }
            }
        }
    }
}
