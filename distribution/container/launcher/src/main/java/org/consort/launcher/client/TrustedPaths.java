package org.consort.launcher.client;

import com.sun.security.auth.module.UnixSystem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Refuses files that another user controls, because any code placed there would run as the current user.
 *
 * @param base the distribution
 */
public record TrustedPaths(Path base) {

    private static final int OTHERS_WRITE = 02;
    private static final int STICKY = 01000;
    private static final int MOST_LINKS = 40;

    /**
     * Checks an existing home. {@code option} is the command-line option that selected the home, for the error message.
     */
    public void checkHome(Path home, String option) throws IOException {
        for (String part : List.of("", "etc", "deploy", "log", "run", "cache", "data", "secrets")) {
            if (!home.equals(base) && Files.exists(home.resolve(part), LinkOption.NOFOLLOW_LINKS)) {
                check(home.resolve(part), "choose a folder that you own with " + option + " DIR");
            }
        }
    }

    /**
     * Creates and checks the folder that contains the homes of a sandbox or of the demo. Each home's name is a single
     * letter.
     */
    public void checkHomes(Path folder) throws IOException {
        check(
                Files.isDirectory(folder) ? folder : Files.createDirectories(folder),
                "choose a folder that you own with --folder DIR");
        for (char name = 'a'; name <= 'z'; name++) {
            checkHome(folder.resolve(String.valueOf(name)), "--folder");
        }
    }

    /** Checks an existing file or folder, and every folder and link on the way to it. */
    public void check(Path path, String alternative) throws IOException {
        if ("yes".equals(System.getenv("CONSORT_TRUST_FOLDERS"))) {
            return;
        }
        String advice = alternative + ". If you trust them, set CONSORT_TRUST_FOLDERS=yes";
        Path at = Path.of("/");
        List<Path> steps = names(path.toAbsolutePath());
        for (int links = 0; !steps.isEmpty(); ) {
            Path next = at.resolve(steps.remove(0)).normalize();
            if (!isTrusted(attribute(next, "uid"))) {
                throw new IOException(next + " belongs to another user, who could run programs as you: " + advice);
            }
            if (!Files.isSymbolicLink(next)) {
                at = next;
                // Stop at a folder that all users can write to, unless it is sticky. In a sticky folder such as /tmp,
                // other users can add files but cannot replace them.
                if ((attribute(at, "mode") & (OTHERS_WRITE | STICKY)) == OTHERS_WRITE) {
                    break;
                }
            } else if (++links > MOST_LINKS) {
                throw new IOException("cannot check " + path + ": its symbolic links form a loop");
            } else {
                Path target = Files.readSymbolicLink(next);
                steps.addAll(0, names(target));
                at = target.isAbsolute() ? Path.of("/") : at;
            }
        }
        if ((attribute(at, "mode") & OTHERS_WRITE) != 0) {
            throw new IOException("all users can write to " + at + ", and could run programs as you: run 'chmod o-w "
                    + at + "', or " + advice);
        }
    }

    /**
     * Returns true for root and the current user, and for the owners of the root folder and of {@code bin/consort}, who
     * can run programs as the current user anyway.
     */
    private boolean isTrusted(int user) throws IOException {
        // Prefer /proc, because UnixSystem does not report the ID of a user who has no name.
        Path self = Path.of("/proc/self/.");
        return user == 0
                || user == (Files.exists(self) ? attribute(self, "uid") : new UnixSystem().getUid())
                || user == attribute(Path.of("/"), "uid")
                || user == attribute(base.resolve("bin/consort"), "uid");
    }

    private static List<Path> names(Path path) {
        List<Path> names = new ArrayList<>();
        path.forEach(names::add);
        return names;
    }

    private static int attribute(Path path, String name) throws IOException {
        return (int) Files.getAttribute(path, "unix:" + name, LinkOption.NOFOLLOW_LINKS);
    }
}
