package org.consort.internal;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consort.Group.Condition;
import org.consort.Group.Condition.Kind;

/**
 * The certificate that a port presents, which follows its files. The same checks apply at the start and at a renewal. A
 * certificate that fails them never replaces one that passes. Thread-safe.
 *
 * <p>Changes are detected by the contents of the files, because their modification times need not change when a
 * symbolic link is swapped, as Kubernetes does.
 *
 * @param <T> what the port makes of the files, such as a TLS context
 */
public final class RenewableCertificate<T> {

    /**
     * Expiry is a problem in the last sixth of a certificate's life. Automatic renewal is usually due after two thirds,
     * so it has had half of the remaining time by then, however short the life is.
     */
    private static final int WARNING_DIVISOR = 6;

    private static final Duration LONGEST_WARNING = Duration.ofDays(30);

    /** The files of one port. */
    public interface Source<T> {

        /** Returns all files that {@link #load} reads, the one with the certificate first. */
        List<Path> files();

        /** Reads the files. Throws an exception that gives the reason if they have no usable key and certificate. */
        T load() throws IOException, GeneralSecurityException;

        /** Returns the port's own certificate, followed by those of its issuers. */
        List<X509Certificate> chain(T loaded);

        /** Returns why peers would deny the certificate although it is valid now, as a phrase such as "is for X". */
        default Optional<String> fault(T loaded) {
            return Optional.empty();
        }
    }

    private record Loaded<T>(T value, List<ByteBuffer> contents, List<X509Certificate> chain) {}

    private final Source<T> source;
    private final InstantSource clock;
    private volatile Loaded<T> current;
    private volatile Optional<String> fault;
    private volatile Optional<String> rejection = Optional.empty();
    private List<Condition> reported = List.of();

    /**
     * Loads the files. A certificate that peers would deny is used and reported, so that a renewal can repair it.
     *
     * @throws IllegalArgumentException if the files can't be loaded; the message gives the reason
     */
    public RenewableCertificate(Source<T> source, InstantSource clock) {
        this.source = source;
        this.clock = clock;
        try {
            this.current = load(contents());
        } catch (IOException | GeneralSecurityException e) {
            throw new IllegalArgumentException("the TLS files can't be used: " + reason(e), e);
        }
        this.fault = fault(current);
    }

    /** Returns what new connections use. */
    public T current() {
        return current.value;
    }

    /** Returns the time at which the certificate in use expires, or one of its issuers if that is earlier. */
    public Instant expiry() {
        return current.chain.stream()
                .map(RenewableCertificate::end)
                .min(Comparator.naturalOrder())
                .orElseThrow();
    }

    /** Returns true if the files have changed, but the previous certificate is still in use. */
    public boolean isRenewalRejected() {
        return rejection.isPresent();
    }

    /**
     * Uses the files if they have changed and pass the checks. Call it periodically, one call at a time: rejected files
     * are checked again, because they may have been half written, or not valid yet.
     *
     * @return true if another certificate is in use now
     */
    public boolean renew() {
        if (fault.isPresent()) {
            fault = fault(current);
        }
        try {
            List<ByteBuffer> contents = contents();
            if (contents.equals(current.contents)) {
                rejection = Optional.empty();
                return false;
            }
            Loaded<T> next = load(contents);
            Optional<String> nextFault = fault(next);
            rejection = nextFault.filter(any -> fault(current).isEmpty()).map(why -> "the new certificate " + why);
            if (rejection.isEmpty()) {
                current = next;
                fault = nextFault;
            }
        } catch (IOException | GeneralSecurityException | RuntimeException e) {
            rejection = Optional.of(reason(e));
        }
        return rejection.isEmpty();
    }

    /** Checks the certificate in use again, because {@link Source#fault} may have another answer now. */
    public void checkAgain() {
        fault = fault(current);
    }

    /** Returns why peers would deny the certificate in use, as a phrase such as "is for X". Never waits. */
    public Optional<String> fault() {
        return invalidity(current).or(() -> fault);
    }

    /** Returns what is wrong now. Does not read the files, and never waits. */
    public List<Condition> conditions() {
        List<Condition> found = new ArrayList<>();
        String name = "the certificate from " + source.files().get(0);
        Loaded<T> used = current;
        Optional<String> denied = fault();
        if (denied.isPresent()) {
            found.add(new Condition(
                    Kind.CERTIFICATE_UNUSABLE,
                    name + " " + denied.get() + ". New connections fail until you replace it"));
        } else if (used.chain.stream().anyMatch(this::expiresSoon)) {
            found.add(new Condition(Kind.CERTIFICATE_EXPIRING, name + " expires at " + expiry() + ": renew it"));
        }
        rejection.ifPresent(why -> found.add(new Condition(
                Kind.CERTIFICATE_REJECTED,
                name + " is not renewed, and the previous one stays in use: " + why
                        + ". Correct the files before this node restarts")));
        return found;
    }

    /** Passes on the conditions that the previous call did not have, for a log. Call it one call at a time. */
    public void reportNew(Consumer<Condition> log) {
        List<Condition> now = conditions();
        now.stream().filter(each -> !reported.contains(each)).forEach(log);
        reported = now;
    }

    private List<ByteBuffer> contents() throws IOException {
        List<ByteBuffer> all = new ArrayList<>();
        for (Path file : source.files()) {
            // The source reports a file that can't be read, in its own words.
            all.add(ByteBuffer.wrap(Files.isReadable(file) ? Files.readAllBytes(file) : new byte[0]));
        }
        return all;
    }

    private Loaded<T> load(List<ByteBuffer> contents) throws IOException, GeneralSecurityException {
        T value = source.load();
        List<X509Certificate> chain = source.chain(value);
        // A root's dates do not count, because peers use their own copy of it.
        Stream<X509Certificate> issuers = chain.stream()
                .skip(1)
                .filter(each -> !each.getSubjectX500Principal().equals(each.getIssuerX500Principal()));
        return new Loaded<>(
                value, contents, Stream.concat(Stream.of(chain.get(0)), issuers).toList());
    }

    private Optional<String> fault(Loaded<T> loaded) {
        return invalidity(loaded).or(() -> source.fault(loaded.value));
    }

    private Optional<String> invalidity(Loaded<T> loaded) {
        Instant now = clock.instant();
        for (X509Certificate each : loaded.chain) {
            String whose = each.equals(loaded.chain.get(0)) ? "" : "has an issuer that ";
            if (now.isAfter(end(each))) {
                return Optional.of(whose + "expired at " + end(each));
            } else if (now.isBefore(start(each))) {
                return Optional.of(whose + "is not valid before " + start(each));
            }
        }
        return Optional.empty();
    }

    private boolean expiresSoon(X509Certificate certificate) {
        Duration left = Duration.between(clock.instant(), end(certificate));
        Duration life = Duration.between(start(certificate), end(certificate));
        return left.compareTo(LONGEST_WARNING) < 0
                && left.multipliedBy(WARNING_DIVISOR).compareTo(life) < 0;
    }

    private static Instant start(X509Certificate certificate) {
        return certificate.getNotBefore().toInstant();
    }

    private static Instant end(X509Certificate certificate) {
        return certificate.getNotAfter().toInstant();
    }

    private static String reason(Exception failure) {
        return failure instanceof IllegalArgumentException
                ? Objects.toString(failure.getMessage(), failure.toString())
                : failure.toString();
    }
}
