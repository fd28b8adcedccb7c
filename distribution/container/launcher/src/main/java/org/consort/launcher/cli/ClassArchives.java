package org.consort.launcher.cli;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.commands.CommandException;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.HomeFolders;

/** Creates the two class archives, which shorten the start of a container and of a command. */
final class ClassArchives {

    private static final String DUMP = "-XX:ArchiveClassesAtExit=";

    private ClassArchives() {}

    /** Writes an archive to the given file. */
    private interface Dump {
        void to(Path draft) throws IOException;
    }

    /** Creates the archives that are missing. The failure of one does not affect the other. */
    static void create(Path base) throws IOException {
        Optional<Path> containers =
                Optional.of(ContainerProcess.classArchive(base)).filter(file -> !Files.isReadable(file));
        // The script names the commands' archive, because it has to find it before Java runs.
        Optional<Path> commands = Optional.ofNullable(System.getProperty("consort.classes"))
                .map(Path::of)
                .filter(file -> !Files.isReadable(file));
        if (containers.isEmpty() && commands.isEmpty() || !Files.isWritable(base.resolve("lib"))) {
            return;
        }
        System.out.println("archiving classes, so that containers and commands start faster");
        Path folder = Files.createTempDirectory("consort-prepare-");
        Path home = folder.resolve("first");
        try {
            Process first = new Lifecycle(base, home).startTemporary(List.of(), List.of());
            commands.ifPresent(archive -> publish(archive, draft -> dumpCommand(base, home, draft)));
            containers.ifPresent(archive -> publish(archive, draft -> dumpContainer(base, home, first, draft)));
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

    /** Dumps an archive under another name first, so that no JVM maps an incomplete one. */
    private static void publish(Path archive, Dump dump) {
        Path draft = Path.of(archive + "." + ProcessHandle.current().pid());
        try {
            dump.to(draft);
            Files.move(draft, archive, StandardCopyOption.REPLACE_EXISTING);
        } catch (IOException | CommandException e) {
            draft.toFile().delete();
            System.err.println("consort: continuing without the class archive " + archive + ": " + e);
        }
    }

    /**
     * Archives the classes of a second container that joins the first. The first is then killed, so that the archive
     * includes the classes that are needed when a member dies.
     */
    private static void dumpContainer(Path base, Path firstHome, Process first, Path draft) throws IOException {
        Lifecycle joiner = new Lifecycle(base, firstHome.resolveSibling("joiner"));
        Process second = joiner.startTemporary(
                new Lifecycle(base, firstHome).findInLog(0, ".*listening port=(\\d+).*", "seeds = 127.0.0.1:$1"),
                List.of(DUMP + draft));
        first.destroyForcibly();
        ContainerProcess.await(
                Duration.ofSeconds(5),
                () -> !joiner.findInLog(0, ".*members=\\[joiner[^,]*] previous=.*", "")
                        .isEmpty());
        second.destroy();
        second.onExit().join();
    }

    /** Runs typical commands on the node whose home is the argument, so that this JVM loads their classes. */
    public static void main(String[] arguments) throws InterruptedException, ReflectiveOperationException {
        Main.nameSelectorProvider();
        for (String command : List.of("status", "db create table", "db put table key value", "db get table key")) {
            List<String> words = new ArrayList<>(List.of(command.split(" ")));
            words.addAll(List.of("--home", arguments[0]));
            Main.run(words);
        }
        System.exit(0);
    }

    /** Archives the classes of typical commands, with the class path of this one. */
    private static void dumpCommand(Path base, Path home, Path draft) throws IOException {
        ProcessBuilder command = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                DUMP + draft,
                "-cp",
                System.getProperty("java.class.path"),
                "-Dconsort.base=" + base,
                ClassArchives.class.getName(),
                home.toString());
        // These variables could send the command to another node, or attach an agent.
        command.environment().keySet().removeIf(name -> name.startsWith("CONSORT_") || name.contains("JAVA_"));
        command.redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start()
                .onExit()
                .join();
    }
}
