package org.consort.shell;

import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Properties;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.stream.Stream;
import org.apache.felix.fileinstall.ArtifactInstaller;
import org.consort.Health.Problem;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.osgi.ProblemCode;
import org.consort.internal.osgi.ProblemSource;
import org.consort.internal.osgi.Provider;
import org.osgi.framework.Bundle;
import org.osgi.framework.BundleContext;
import org.osgi.framework.BundleException;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.slf4j.Logger;

/**
 * Installs the jars in {@code deploy/}, which File Install watches. If a jar contains the same or a newer version of an
 * installed bundle, that bundle is updated, and gets its original version back when the file is deleted. Any other jar
 * is installed as a new bundle. If a jar is broken, or does not resolve or start, nothing changes, and {@code status}
 * reports it. If the node rejects an update during its {@link Probation}, the previous version comes back.
 */
@Component(
        service = {ArtifactInstaller.class, DeployFolder.class, ProblemSource.class},
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class DeployFolder implements ArtifactInstaller, ProblemSource {

    private static final Logger LOG = PlainTextLogger.of(DeployFolder.class);
    private static final String REFERENCE = "reference:";
    private static final String INDEX = "index.properties";

    private final BundleContext context;
    private final Path copies;
    private final Map<String, Problem> problems = new ConcurrentSkipListMap<>();

    /** Keeps a rollback from overlapping with File Install's calls. */
    private final Lock lock = new ReentrantLock();

    /** The latest update of each bundle, by its name. */
    private final Map<String, Probation> probations = new ConcurrentHashMap<>();

    /** Called by Declarative Services. */
    @Activate
    public DeployFolder(BundleContext context) throws IOException {
        this.context = context;
        this.copies = Files.createDirectories(context.getDataFile("deployed").toPath());
        uninstallDeleted();
    }

    /** Ends the probations. */
    @Deactivate
    public void close() {
        probations.keySet().forEach(this::endProbation);
    }

    /**
     * Uninstalls bundles whose files were deleted while the container was stopped. File Install does not detect such
     * deletions.
     */
    private void uninstallDeleted() {
        String home = context.getProperty("consort.home");
        if (home == null) {
            return;
        }
        Path deploy = Path.of(home, "deploy");
        try {
            for (String file : index().stringPropertyNames()) {
                if (!Files.exists(deploy.resolve(file))) {
                    uninstall(deploy.resolve(file).toFile());
                }
            }
        } catch (IOException | BundleException | RuntimeException e) {
            LOG.error("bundles deleted from deploy/ while the container was stopped may still run: {}", reason(e), e);
        }
    }

    @Override
    public List<Problem> problems() {
        return List.copyOf(problems.values());
    }

    @Override
    public boolean canHandle(File artifact) {
        // Handle jars only in Consort's own container. Other containers install their bundles themselves.
        return context.getProperty("consort.home") != null && artifact.getName().endsWith(".jar");
    }

    @Override
    public void install(File artifact) {
        update(artifact);
    }

    @Override
    public void update(File artifact) {
        Path jar = artifact.toPath();
        String file = artifact.getName();
        lock.lock();
        try {
            JarHeader header = JarHeader.read(jar);
            deploy(jar, header);
            names(file, Optional.of(header.name()));
            problems.remove(file);
        } catch (IOException | BundleException | RuntimeException e) {
            String why = "deploy/" + file + " was not installed: " + reason(e) + "; the running bundles are unchanged";
            problems.put(file, ProblemCode.BUNDLE_INACTIVE.of(file, why));
            LOG.error("{}", why);
            LOG.debug("", e);
        } finally {
            lock.unlock();
        }
    }

    private static String reason(Exception e) {
        String text = String.valueOf(e.getMessage());
        return text.replaceAll("trial\\.", "").replaceAll("\\s+", " ");
    }

    private void deploy(Path jar, JarHeader header) throws IOException, BundleException {
        Optional<Bundle> present = find(header.name());
        Path copy = copies.resolve(header.name() + ".jar");
        boolean deployed = Files.exists(copy);
        if (present.isPresent()
                && deployed
                && present.get().getVersion().equals(header.version())
                && Files.mismatch(copy, jar) < 0) {
            return;
        }
        if (present.isPresent() && !deployed && present.get().getVersion().compareTo(header.version()) > 0) {
            throw new IOException("it is version " + header.version() + " of bundle " + header.name()
                    + ", older than the installed version " + present.get().getVersion());
        }
        if (present.isEmpty() && isInFeature(header.name())) {
            throw new IOException(
                    "bundle " + header.name() + " belongs to a feature, so update or remove that feature");
        }
        new ResolveCheck(context).resolve(jar, header);
        endProbation(header.name());
        if (present.isPresent()) {
            replace(present.get(), jar, deployed ? Optional.of(copy) : original(present.get()));
        } else {
            add(jar, header);
        }
        Optional<Path> before = deployed
                ? Optional.of(Files.copy(copy, previousCopy(header.name()), StandardCopyOption.REPLACE_EXISTING))
                : present.flatMap(DeployFolder::original);
        Files.copy(jar, copy, StandardCopyOption.REPLACE_EXISTING);
        LOG.info("deploy={} bundle={} version={}", jar.getFileName(), header.name(), header.version());
        if (present.isPresent() && before.isPresent()) {
            startProbation(String.valueOf(jar.getFileName()), present.get(), before.get());
        }
    }

    private Path previousCopy(String bundle) {
        return copies.resolve(bundle + ".previous");
    }

    private void startProbation(String file, Bundle bundle, Path before) {
        Provider updated = Provider.of(bundle);
        Probation probation = new Probation(context, updated);
        probations.put(updated.name(), probation);
        probation.start(why -> {
            lock.lock();
            try {
                if (probations.remove(updated.name(), probation)) {
                    rollBack(file, bundle, before, why);
                }
            } catch (IOException | BundleException | RuntimeException e) {
                LOG.error("deploy/{} is rejected, but can't be rolled back: {}", file, reason(e), e);
            } finally {
                lock.unlock();
            }
        });
    }

    private void endProbation(String bundle) {
        Optional.ofNullable(probations.remove(bundle)).ifPresent(Probation::end);
    }

    private void rollBack(String file, Bundle bundle, Path before, String why) throws IOException, BundleException {
        Provider rejected = Provider.of(bundle);
        String text = "deploy/" + file + " is rolled back, because the node has rejected " + rejected + ": " + why
                + ". Correct or delete the file";
        problems.put(file, ProblemCode.BUNDLE_REJECTED.of(file, text));
        LOG.error("{}", text);
        load(bundle, before);
        Path copy = copies.resolve(rejected.name() + ".jar");
        if (before.equals(previousCopy(rejected.name()))) {
            Files.move(before, copy, StandardCopyOption.REPLACE_EXISTING);
        } else {
            Files.delete(copy);
        }
    }

    private void add(Path jar, JarHeader header) throws IOException, BundleException {
        try (InputStream in = Files.newInputStream(jar)) {
            Bundle bundle = context.installBundle("deploy:" + header.name(), in);
            if (!header.fragment()) {
                bundle.start();
            }
        }
    }

    private static void replace(Bundle bundle, Path jar, Optional<Path> before) throws IOException, BundleException {
        boolean ran = bundle.getState() == Bundle.ACTIVE || bundle.getState() == Bundle.STARTING;
        load(bundle, jar);
        if (ran && bundle.getState() != Bundle.ACTIVE) {
            try {
                bundle.start();
            } catch (BundleException e) {
                if (before.isPresent()) {
                    load(bundle, before.get());
                    bundle.start();
                }
                throw e;
            }
        }
    }

    private static void load(Bundle bundle, Path jar) throws IOException, BundleException {
        try (InputStream in = Files.newInputStream(jar)) {
            bundle.update(in);
        }
    }

    @Override
    public void uninstall(File artifact) throws IOException, BundleException {
        lock.lock();
        try {
            remove(artifact);
        } finally {
            lock.unlock();
        }
    }

    private void remove(File artifact) throws IOException, BundleException {
        String file = artifact.getName();
        problems.remove(file);
        Optional<String> name = names(file, Optional.empty());
        if (name.isEmpty()) {
            return;
        }
        Optional<File> other = sameBundle(artifact, name.get());
        if (other.isPresent()) {
            update(other.get());
            return;
        }
        endProbation(name.get());
        Files.deleteIfExists(previousCopy(name.get()));
        Files.deleteIfExists(copies.resolve(name.get() + ".jar"));
        Optional<Bundle> bundle = find(name.get());
        if (bundle.isPresent()) {
            Optional<Path> original = original(bundle.get());
            if (original.isPresent()) {
                load(bundle.get(), original.get());
            } else {
                bundle.get().uninstall();
            }
            LOG.info("deploy={} removed bundle={} back={}", file, name.get(), original.isPresent());
        }
    }

    /**
     * Returns another file in deploy/ that contains the same bundle, possibly in another version, so that it can be
     * installed in place of the deleted file.
     */
    private Optional<File> sameBundle(File gone, String bundle) throws IOException {
        Properties all = index();
        return all.stringPropertyNames().stream()
                .filter(file -> bundle.equals(all.getProperty(file)))
                .map(file -> new File(gone.getParentFile(), file))
                .filter(File::exists)
                .findFirst();
    }

    /** Returns the original jar in {@code bundles/} of an updated bundle. */
    private static Optional<Path> original(Bundle bundle) {
        String location = bundle.getLocation();
        if (!location.startsWith(REFERENCE)) {
            return Optional.empty();
        }
        return Optional.of(Path.of(URI.create(location.substring(REFERENCE.length()))))
                .filter(Files::exists);
    }

    private Optional<Bundle> find(String name) {
        return Stream.of(context.getBundles())
                .filter(bundle -> name.equals(bundle.getSymbolicName()) && !ForeignBundles.isOfFeature(bundle))
                .findFirst();
    }

    private boolean isInFeature(String name) {
        return Stream.of(context.getBundles())
                .anyMatch(bundle -> name.equals(bundle.getSymbolicName()) && ForeignBundles.isOfFeature(bundle));
    }

    /** Records which bundle a file contains, or deletes the record. Returns the previous record. */
    private Optional<String> names(String file, Optional<String> bundle) throws IOException {
        Properties all = index();
        Optional<String> known = Optional.ofNullable(all.getProperty(file));
        bundle.ifPresentOrElse(name -> all.setProperty(file, name), () -> all.remove(file));
        try (var out = Files.newOutputStream(copies.resolve(INDEX))) {
            all.store(out, "files in deploy/ and their bundles");
        }
        return known;
    }

    private Properties index() throws IOException {
        Properties all = new Properties();
        Path index = copies.resolve(INDEX);
        if (Files.exists(index)) {
            try (InputStream in = Files.newInputStream(index)) {
                all.load(in);
            }
        }
        return all;
    }
}
