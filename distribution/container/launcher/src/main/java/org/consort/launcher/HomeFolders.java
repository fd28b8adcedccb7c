package org.consort.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Creates the folders that a container writes to. */
public final class HomeFolders {

    /** What the groups were told, and what jobs have printed, is for the container's user only. */
    private static final List<String> PRIVATE = List.of("log", "run", "cache", "data");

    private HomeFolders() {}

    /** Creates those that are missing. The permissions of the others stay as they are. */
    public static void create(Path home) throws IOException {
        Files.createDirectories(home.resolve("deploy"));
        boolean hasPermissions =
                home.getFileSystem().supportedFileAttributeViews().contains("posix");
        FileAttribute<?>[] ownerOnly = hasPermissions
                ? new FileAttribute<?>[] {
                    PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------"))
                }
                : new FileAttribute<?>[0];
        for (String name : PRIVATE) {
            Files.createDirectories(home.resolve(name), ownerOnly);
        }
    }
}
