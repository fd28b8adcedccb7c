package org.consort.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.spi.Frame;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;

/**
 * Holds the security configuration that the operator has given each machine, and checks that no link is weaker than the
 * configuration at either end. It checks both the frames on the wire and the links that each node reports.
 */
final class SecurityRules implements SimSite.Wiretap {

    /**
     * The time within which a configuration change takes effect. A node that is not paused reads its secrets twice
     * within this time, and its peer notices when a link is closed.
     */
    private static final long NOTICE_NANOS = 1_200 * VirtualClock.MILLI;

    /**
     * The number of consecutive zero bytes that identifies plaintext. Every heartbeat contains this many. In
     * ciphertext, the probability is 2^-48 at each position.
     */
    private static final int PLAINTEXT_ZEROS = 6;

    /** A planted bug. */
    enum Flaw {
        NONE,
        /** A node starts with the security level that is stored on its disk instead of the configured level. */
        DISK_WINS,
        /** A node falls back to unprotected links when it is denied access. */
        FALLS_BACK
    }

    /**
     * The security configuration of one node.
     *
     * @param secrets the names of the secrets, in the order in which they appear in the file
     */
    record Configuration(SecurityLevel level, SecurityLevel minimum, List<String> secrets) {

        static final Configuration UNPROTECTED =
                new Configuration(SecurityLevel.NONE, SecurityLevel.NONE, List.of("k"));

        Configuration withLevels(SecurityLevel preferred, SecurityLevel weakest) {
            return new Configuration(preferred, weakest, secrets);
        }

        Configuration withSecrets(String... names) {
            return new Configuration(level, minimum, List.of(names));
        }

        private boolean allowsFrameTo(Configuration peer, boolean isReadable) {
            SecurityLevel required = Collections.max(List.of(minimum, peer.minimum));
            return required == SecurityLevel.NONE
                    || !level.isWeakerThan(required)
                            && !peer.level.isWeakerThan(required)
                            && !Collections.disjoint(secrets, peer.secrets)
                            && !(isReadable && required == SecurityLevel.ENCRYPTED);
        }
    }

    private record Replaced(String node, Configuration configuration, long atNanos) {}

    private final VirtualClock clock;
    private final Flaw flaw;
    private final LongSupplier faultsEndNanos;
    private final Map<String, Configuration> configured = new HashMap<>();
    private final List<Replaced> replaced = new ArrayList<>();

    /** The configuration that each node with the planted bug uses instead of its real configuration. */
    private final Map<String, Configuration> remembered = new HashMap<>();

    private Optional<String> violation = Optional.empty();

    SecurityRules(VirtualClock clock, Flaw flaw, LongSupplier faultsEndNanos) {
        this.clock = clock;
        this.flaw = flaw;
        this.faultsEndNanos = faultsEndNanos;
    }

    /** Records a machine's new configuration and writes its secrets file. */
    void configure(SimMachine machine, Configuration next) {
        Configuration before = configured.put(machine.name(), next);
        if (before != null) {
            replaced.add(new Replaced(machine.name(), before, clock.nowNanos()));
            if (flaw == Flaw.DISK_WINS && !machine.runs()) {
                remembered.putIfAbsent(machine.name(), before);
            }
        }
        try {
            Files.write(
                    file(machine),
                    next.secrets().stream()
                            .map(name -> name + " = " + "-".repeat(32) + name)
                            .toList());
            Files.setPosixFilePermissions(file(machine), PosixFilePermissions.fromString("rw-------"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Path file(SimMachine machine) {
        return machine.dataDirectory().resolveSibling(machine.name() + ".secrets");
    }

    /** Returns the base settings plus the machine's security settings. */
    GroupSettings settings(SimMachine machine, GroupSettings base) {
        Configuration own = remembered.getOrDefault(machine.name(), of(machine.name()));
        GroupSettings settings = base.with("security", own.level().toString())
                .with("security.secrets", file(machine).toString());
        return own.minimum() == own.level()
                ? settings
                : settings.with("security.transition", own.minimum().toString());
    }

    /**
     * Called when a node was denied access. Returns true if the planted bug makes the node restart with unprotected
     * settings.
     */
    boolean fallsBack(SimMachine machine) {
        return flaw == Flaw.FALLS_BACK && remembered.put(machine.name(), Configuration.UNPROTECTED) == null;
    }

    private Configuration of(String node) {
        return Objects.requireNonNull(configured.get(node));
    }

    /**
     * Returns the node's configuration, and its earlier configurations whose replacement may not have taken effect yet.
     */
    private Stream<Configuration> recent(String node) {
        return Stream.concat(
                Stream.of(of(node)),
                replaced.stream().filter(each -> each.node().equals(node)).map(Replaced::configuration));
    }

    @Override
    public void sent(MemberId from, MemberId to, Frame frame) {
        replaced.removeIf(
                each -> clock.nowNanos() > Math.max(each.atNanos(), faultsEndNanos.getAsLong()) + NOTICE_NANOS);
        boolean isReadable = isReadable(frame);
        // The sender's own minimum level applies immediately, without a grace period.
        boolean isAllowed = !(isReadable && of(from.name()).minimum() == SecurityLevel.ENCRYPTED)
                && recent(from.name())
                        .anyMatch(sender ->
                                recent(to.name()).anyMatch(receiver -> sender.allowsFrameTo(receiver, isReadable)));
        if (!isAllowed && violation.isEmpty()) {
            violation = Optional.of(from + " with " + of(from.name()) + " has sent a " + (isReadable ? "readable " : "")
                    + "frame to " + to + " with " + of(to.name()));
        }
    }

    private static boolean isReadable(Frame frame) {
        byte[] bytes = new byte[frame.length()];
        frame.writeTo(ByteBuffer.wrap(bytes));
        int zeros = 0;
        for (int i = 0; i < bytes.length && zeros < PLAINTEXT_ZEROS; i++) {
            zeros = bytes[i] == 0 ? zeros + 1 : 0;
        }
        return zeros == PLAINTEXT_ZEROS;
    }

    /** Fails if any frame so far, or a link of this machine, is too weak. */
    void check(SimMachine machine) {
        Configuration own = of(machine.name());
        Optional<String> found = violation.or(() -> machine.group().stream()
                .flatMap(group -> group.admin().security().links().stream())
                .filter(link -> link.level().isWeakerThan(own.minimum())
                        || link.level() != SecurityLevel.NONE
                                && recent(machine.name())
                                        .noneMatch(each -> each.secrets().contains(link.secret())))
                .map(link -> machine.name() + " with " + own + " has " + link)
                .findFirst());
        if (found.isPresent()) {
            throw new AssertionError("Secure: " + found.get());
        }
    }
}
