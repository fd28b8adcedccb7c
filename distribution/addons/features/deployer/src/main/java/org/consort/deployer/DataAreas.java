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
 * Passes data areas on between the bundles of one group's features. Each version is a new bundle, and so is the same
 * version after a restart or a rejoin. In between, its area is in {@code features/GROUP/DIGEST-NAME} of the system
 * bundle's area. The launcher saves areas there too. Used on the thread of the group's tasks.
 */
final class DataAreas {

    private final Path folder;

    /** The bundles of the last commit, followed by those that were shown since. */
    private final Set<Bundle> inUse = new LinkedHashSet<>();

    DataAreas(Bundle system, String group) {
        this.folder = system.getDataFile("features").toPath().resolve(group);
    }

    /** Gives each new bundle a copy of its stopped predecessor's area, so a rollback finds the original. */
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

    /** These bundles are committed, so their predecessors are not needed any more. */
    void retain(List<Bundle> committed) throws IOException {
        inUse.retainAll(committed);
        Path trash = folder.resolve("trash");
        FileTrees.delete(trash);
        for (Bundle bundle : inUse) {
            for (Path old : savedVersions(bundle)) {
                // A crash must not leave a part of it.
                FileTrees.delete(Files.move(old, trash));
            }
        }
    }

    /** Saves the areas of the stopped bundles before they are uninstalled. */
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

    /** The copy appears completely or not at all. */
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
