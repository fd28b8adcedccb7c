package org.consort.launcher.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consort.commands.CommandException;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.HomeFolders;

/** Creates the two class archives, which shorten the start of a container and of a command. */
final class ClassArchives {

    private static final String DUMP = "-XX:ArchiveClassesAtExit=";

    private ClassArchives() {}

    /**
     * Two containers form a group, and the first is killed. The archive is taken from the second container, so it
     * includes the classes that are needed when a member dies.
     */
    static void create(Path base) throws IOException {
        Path archive = ContainerProcess.classArchive(base);
        // The script names the commands' archive, because it has to find it before Java runs.
        Optional<Path> commands = Optional.ofNullable(System.getProperty("consort.classes"))
                .map(Path::of)
                .filter(file -> !Files.isReadable(file));
        if (Files.isReadable(archive) && commands.isEmpty() || !Files.isWritable(base.resolve("lib"))) {
            return;
        }
        System.out.println("archiving classes, so that containers and commands start faster");
        Path folder = Files.createTempDirectory("consort-prepare-");
        Lifecycle bootstrapNode = new Lifecycle(base, folder.resolve("first"));
        Lifecycle joiner = new Lifecycle(base, folder.resolve("joiner"));
        try {
            Process first = bootstrapNode.startTemporary(List.of(), List.of());
            if (commands.isPresent()) {
                archiveCommand(base, folder.resolve("first"), commands.get());
            }
            Process second = joiner.startTemporary(
                    bootstrapNode.findInLog(0, ".*listening port=(\\d+).*", "seeds = 127.0.0.1:$1"),
                    List.of(DUMP + draftOf(archive)));
            first.destroyForcibly();
            ContainerProcess.await(
                    Duration.ofSeconds(5),
                    () -> !joiner.findInLog(0, ".*members=\\[joiner[^,]*] previous=.*", "")
                            .isEmpty());
            second.destroy();
            second.onExit().join();
            publish(archive);
        } catch (IOException | CommandException e) {
            System.err.println("consort: continuing without a class archive: " + e);
        } finally {
            ProcessHandle.current().children().forEach(child -> {
                child.destroyForcibly();
                child.onExit().join();
            });
            HomeFolders.delete(folder);
        }
    }

    /** Archives the classes of a typical command, with the class path of this one. */
    private static void archiveCommand(Path base, Path home, Path archive) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                DUMP + draftOf(archive),
                "-cp",
                System.getProperty("java.class.path"),
                "-Dconsort.base=" + base,
                Main.class.getName(),
                "db",
                "tables",
                "--home",
                home.toString());
        // These variables could send the command to another node, or attach an agent.
        command.environment().keySet().removeIf(name -> name.startsWith("CONSORT_") || name.contains("JAVA_"));
        command.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .onExit()
                .join();
        publish(archive);
    }

    private static Path draftOf(Path archive) {
        return Path.of(archive + "." + ProcessHandle.current().pid());
    }

    private static void publish(Path archive) throws IOException {
        Files.move(draftOf(archive), archive, StandardCopyOption.REPLACE_EXISTING);
    }
}
