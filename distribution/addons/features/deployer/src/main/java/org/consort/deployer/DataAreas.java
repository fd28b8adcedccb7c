package org.consort.deployer;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.internal.FileTrees;
import org.osgi.framework.Bundle;

/**
 * Carries the OSGi data area of a feature's bundle over to the bundle that replaces it, within one group. The framework
 * treats each version as a new bundle with an empty data area, and likewise the same version after a restart or a
 * rejoin. While a bundle is not installed, its data is kept in {@code features/GROUP/DIGEST-NAME} in the system
 * bundle's data area. The launcher also saves data areas there. Must be used on the thread of the group's tasks.
 */
final class DataAreas {

    private final Path folder;

    /** The bundles of the last commit, followed by the bundles that have been made visible since then. */
    private final Set<Bundle> inUse = new LinkedHashSet<>();

    DataAreas(Bundle system, String group) {
        this.folder = system.getDataFile("features").toPath().resolve(group);
    }

    /**
     * Copies the data area of each new bundle's stopped predecessor to the new bundle. The area is copied rather than
     * moved, so that a rollback finds the original.
     */
    void inherit(List<Bundle> target) {
        inUse.removeIf(each -> each.getState() == Bundle.UNINSTALLED);
        for (Bundle next : target) {
            if (inUse.contains(next) || FeatureBundles.isFragment(next)) {
                continue;
            }
            try {
                Optional<Path> from = predecessor(next, target);
                if (from.isPresent()) {
                    copy(from.get(), area(next));
                }
            } catch (IOException | UncheckedIOException e) {
                throw new DeploymentException("the earlier files of " + BundleCalls.name(next) + " can't be copied", e);
            }
            inUse.add(next);
        }
    }

    private Optional<Path> predecessor(Bundle next, List<Bundle> target) throws IOException {
        List<Path> versions = savedVersions(next);
        if (versions.contains(saved(next))) {
            return Optional.of(saved(next));
        }
        return inUse.stream()
                .filter(old -> !target.contains(old) && Objects.equals(old.getSymbolicName(), next.getSymbolicName()))
                .map(DataAreas::area)
                .findFirst()
                .or(() -> versions.stream()
                        .filter(old -> target.stream().map(this::saved).noneMatch(old::equals))
                        .min(Comparator.comparingLong(old -> old.toFile().lastModified())));
    }

    /** Deletes the saved data areas of the committed bundles' predecessors, which are no longer needed. */
    void retain(List<Bundle> committed) throws IOException {
        inUse.retainAll(committed);
        Path trash = folder.resolve("trash");
        FileTrees.delete(trash);
        for (Bundle bundle : inUse) {
            for (Path old : savedVersions(bundle)) {
                // Rename the area before deleting it, so that a crash cannot leave a partly deleted area under its old
                // name.
                FileTrees.delete(Files.move(old, trash));
            }
        }
    }

    /** Saves the data areas of the stopped bundles before they are uninstalled. */
    void save() throws IOException {
        for (Bundle bundle : inUse) {
            if (!Files.exists(saved(bundle))) {
                Files.createDirectories(folder);
                Files.move(area(bundle), saved(bundle));
            }
        }
        inUse.clear();
    }

    private static Path area(Bundle bundle) {
        return bundle.getDataFile("").toPath();
    }

    private Path saved(Bundle bundle) {
        return folder.resolve(bundle.getLocation().replaceAll(".*/|#.*", "") + "-" + bundle.getSymbolicName());
    }

    private List<Path> savedVersions(Bundle bundle) throws IOException {
        if (!Files.exists(folder)) {
            return List.of();
        }
        try (Stream<Path> all = Files.list(folder)) {
            return all.filter(each ->
                            each.toFile().getName().replaceFirst("[^-]*", "").equals("-" + bundle.getSymbolicName()))
                    .toList();
        }
    }

    /** Copies a directory tree atomically: the copy appears either completely or not at all. */
    private static void copy(Path from, Path to) throws IOException {
        Path temporary = to.resolveSibling("data.tmp");
        FileTrees.delete(temporary);
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(
                        file,
                        temporary.resolve(from.relativize(file)),
                        StandardCopyOption.COPY_ATTRIBUTES,
                        LinkOption.NOFOLLOW_LINKS);
            }
        }
        FileTrees.delete(to);
        Files.move(temporary, to);
    }
}
