package org.consort.launcher;

import java.io.IOException;
import java.lang.module.ModuleDescriptor.Version;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.framework.Constants;
import org.osgi.framework.startlevel.BundleStartLevel;
import org.osgi.framework.startlevel.FrameworkStartLevel;

/**
 * Keeps the framework's bundles in sync with a folder. Its subfolders are start levels: {@code bundles/2/x.jar} starts
 * at level 2. The framework reads the jars in place, so later starts install nothing.
 */
final class BundleFolder {

    /** Matches the version at the end of a file name, as in {@code consort-host-0.1.0.jar}. */
    private static final Pattern VERSION = Pattern.compile("-([0-9][^/]*)\\.jar$");

    private final Path folder;
    private final BundleContext context;

    BundleFolder(Path folder, BundleContext context) {
        this.folder = folder;
        this.context = context;
    }

    /**
     * Installs and starts the bundles of all start levels up to {@code level}. Also uninstalls the bundles, of any
     * level, that are no longer in the folder.
     */
    void synchronize(int level) throws IOException, BundleException {
        Map<String, Bundle> known = new HashMap<>();
        for (Bundle bundle : context.getBundles()) {
            if (bundle.getLocation().startsWith("reference:")) {
                known.put(bundle.getLocation(), bundle);
            }
        }
        Map<Path, Integer> wanted = wanted();
        Set<String> locations = new HashSet<>();
        wanted.keySet().forEach(jar -> locations.add(location(jar)));
        // Uninstall first. A jar that was only moved is still the same bundle, and a bundle cannot be installed twice.
        for (Bundle bundle : known.values()) {
            if (!locations.contains(bundle.getLocation())) {
                bundle.uninstall();
            }
        }
        for (Map.Entry<Path, Integer> each : wanted.entrySet()) {
            if (each.getValue() <= level) {
                install(each.getKey(), each.getValue(), known.get(location(each.getKey())));
            }
        }
    }

    /**
     * Returns the jars to install, with their start levels. If a newer version was unpacked over an older one, only the
     * newer jars are included.
     */
    private Map<Path, Integer> wanted() throws IOException {
        Map<String, Path> newest = new LinkedHashMap<>();
        for (Path level : list(folder)) {
            for (Path jar : list(level)) {
                newest.merge(artifact(jar), jar, BundleFolder::newer);
            }
        }
        Map<Path, Integer> wanted = new LinkedHashMap<>();
        newest.values()
                .forEach(jar -> wanted.put(
                        jar, Integer.parseInt(folder.relativize(jar).getName(0).toString())));
        return wanted;
    }

    private static Path newer(Path one, Path other) {
        boolean isOther = version(one).compareTo(version(other)) < 0;
        Path older = isOther ? one : other;
        Path newer = isOther ? other : one;
        System.out.println("consort: ignoring " + older + ", because " + newer
                + " has the same or a newer version: delete the one that you do not need."
                + " 'consort upgrade' replaces all files of another version");
        return newer;
    }

    /** The name of a jar without its version. */
    private static String artifact(Path jar) {
        return VERSION.matcher(jar.getFileName().toString()).replaceFirst("");
    }

    private static Version version(Path jar) {
        Matcher name = VERSION.matcher(jar.getFileName().toString());
        return Version.parse(name.find() ? name.group(1) : "0");
    }

    private void install(Path jar, int level, @Nullable Bundle present) throws IOException, BundleException {
        // Set the start level before installing the bundle where possible, because each later change of a bundle's
        // level writes a file.
        context.getBundle(Constants.SYSTEM_BUNDLE_LOCATION)
                .adapt(FrameworkStartLevel.class)
                .setInitialBundleStartLevel(level);
        Bundle bundle = present == null ? context.installBundle(location(jar)) : present;
        if (present != null && Files.getLastModifiedTime(jar).toMillis() > bundle.getLastModified()) {
            bundle.update();
        }
        if (bundle.adapt(BundleStartLevel.class).getStartLevel() != level) {
            bundle.adapt(BundleStartLevel.class).setStartLevel(level);
        }
        if (bundle.getHeaders("").get(Constants.FRAGMENT_HOST) == null) {
            bundle.start(Bundle.START_ACTIVATION_POLICY);
        }
    }

    private static String location(Path jar) {
        return "reference:" + jar.toUri();
    }

    private static List<Path> list(Path folder) throws IOException {
        if (!Files.isDirectory(folder)) {
            throw new IOException(
                    "the folder " + folder + " is missing: the distribution is incomplete; unpack it again");
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.sorted().toList();
        }
    }
}
