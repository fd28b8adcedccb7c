package org.consort.host.base.security;

import java.nio.file.Path;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.function.Predicate;
import org.consort.MemberId;
import org.consort.SecurityLevel;
import org.consort.SecurityStatus;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.transport.Transport;
import org.slf4j.Logger;

/**
 * The security state of one group at this node: the current {@link LinkPolicy}, and the channels that enforce it. Only
 * the node's configuration and its secrets file can change the policy (ADR 24). Thread-safe.
 */
public final class GroupSecurity {

    private static final Logger LOG = PlainTextLogger.of(GroupSecurity.class);

    /**
     * The role under which records are signed. It must differ from the roles of the handshake, because in a handshake a
     * node sends a proof of its secret to any peer.
     */
    private static final String RECORD_ROLE = "record ";

    private final Runnable forged;
    private final Set<SecureChannel> channels = new CopyOnWriteArraySet<>();
    private volatile LinkPolicy policy;
    private volatile int version;
    private volatile String fileError = "";
    private volatile boolean isEditPending;
    /** The name of the group's configured transport if it has TLS; otherwise empty. */
    private volatile String tlsTransport = "";

    private Reading lastReading = new Reading(Keyring.EMPTY, "");

    /** The result of reading the secrets file: its content, or the reason why it can't be used. */
    private record Reading(Keyring keyring, String error) {

        static Reading of(String file) {
            try {
                return new Reading(Keyring.read(Path.of(file)), "");
            } catch (IllegalArgumentException e) {
                return new Reading(Keyring.EMPTY, String.valueOf(e.getMessage()));
            }
        }
    }

    private GroupSecurity(LinkPolicy policy, Runnable forged) {
        this.policy = policy;
        this.forged = forged;
    }

    /**
     * Creates the security state of a group, and reads the secrets file that the settings name.
     *
     * @param forged called for each frame that came over a protected link and failed authentication, and for each
     *     forged crash report
     * @throws IllegalArgumentException if the file is not valid, or the Java runtime lacks an algorithm
     */
    public static GroupSecurity read(String group, SecuritySettings settings, Runnable forged) {
        return new GroupSecurity(readPolicy(group, settings), forged);
    }

    private static LinkPolicy readPolicy(String group, SecuritySettings settings) {
        if (settings.level() != SecurityLevel.NONE) {
            KeyExchange.loadAlgorithms();
        }
        return new LinkPolicy(
                group,
                settings,
                settings.secrets().isEmpty() ? Keyring.EMPTY : Keyring.read(Path.of(settings.secrets())));
    }

    /** Wraps a transport so that its channels enforce the policy. The transport's type is used as its name. */
    public Transport over(Transport open) {
        return over(open.type(), open);
    }

    /** Wraps the transport with the given name so that its channels enforce the policy. */
    public Transport over(String name, Transport open) {
        return new SecureTransport(name, open, this);
    }

    /** Returns the reason why the group must not use the given transport, or empty if it may. */
    public Optional<String> refusal(String name, Transport transport) {
        return tlsRefusal(name, transport.verifiesNames()).or(() -> exposure(name, transport));
    }

    /** Returns true if this node denies links on transports without TLS. */
    public boolean requiresTls() {
        return !tlsTransport.isEmpty();
    }

    private Optional<String> tlsRefusal(String name, boolean verifiesNames) {
        String configured = tlsTransport;
        return verifiesNames || configured.isEmpty() || configured.equals(name)
                ? Optional.empty()
                : Optional.of("transport '" + name + "' has no TLS, but this node is configured with transport="
                        + configured
                        + ", which requires certificates. To allow links without certificates, set transport="
                        + name + " for the group");
    }

    /**
     * Returns the reason why the group must not even open a channel on the given transport, or empty if it may. A
     * transport that merely lacks required TLS gets an open channel that denies all links, because another node that
     * found no listener at its seeds could bootstrap the group a second time.
     */
    public Optional<String> exposure(String name, Transport transport) {
        SecuritySettings settings = settings();
        if (settings.minimum() != SecurityLevel.NONE || !transport.isExposed() || settings.unprotected()) {
            return Optional.empty();
        }
        String remedy = settings.level() == SecurityLevel.NONE
                ? "set 'security' to encrypted or authenticated, with 'security.secrets'"
                : "remove 'security.transition'";
        return Optional.of("transport '" + name + "' listens on " + transport.address()
                + ", which other machines can reach, and the group is not protected there: " + remedy
                + "; or give the transport certificates (tcp: 'tls.keystore'); or bind it to 127.0.0.1; or set"
                + " security.unprotected=true if nobody else can access the network");
    }

    // ---- changes

    /**
     * Applies new security settings to the running member.
     *
     * @return false if nothing was changed, because the new settings require a rejoin
     * @throws IllegalArgumentException in the same cases as {@link #read}
     */
    public synchronized boolean tighten(SecuritySettings next) {
        if (!settings().canTightenTo(next)) {
            return false;
        }
        if (!next.equals(settings())) {
            apply(readPolicy(policy.group(), next));
            channels.forEach(SecureChannel::reconcileSoon);
        }
        return true;
    }

    /**
     * Applies the group's setting {@code transport}. If that transport has TLS, links over transports without TLS are
     * closed and denied from now on, whichever transport a peer or the log names.
     */
    public synchronized void setConfiguredTransport(String name, Transport transport) {
        String next = transport.verifiesNames() ? name : "";
        if (!next.equals(tlsTransport)) {
            tlsTransport = next;
            channels.forEach(SecureChannel::reconcileSoon);
        }
    }

    /** Records whether the configured security settings differ from the settings that are in effect. */
    public void setEditPending(boolean isPending) {
        isEditPending = isPending;
    }

    /**
     * Reads the secrets file again, and makes the channels check their links against the policy. Must be called
     * periodically at any level other than {@code none}, and may block. A change takes effect only when two consecutive
     * calls have read the same content, because a half-written file would revoke secrets.
     */
    public synchronized void refresh() {
        Reading reading = Reading.of(settings().secrets());
        if (reading.equals(lastReading)) {
            if (reading.error().isEmpty()) {
                apply(new LinkPolicy(policy.group(), settings(), reading.keyring()));
            } else if (!reading.error().equals(fileError)) {
                LOG.warn("CONSORT-H803 group={} keeps its previous secrets: {}", policy.group(), reading.error());
            }
            fileError = reading.error();
        }
        lastReading = reading;
        channels.forEach(SecureChannel::reconcileSoon);
    }

    private synchronized void apply(LinkPolicy next) {
        if (!next.equals(policy)) {
            LOG.info(
                    "group={} security={} minimum={} secrets={}",
                    next.group(),
                    next.settings().level(),
                    next.settings().minimum(),
                    next.keyring().names());
            policy = next;
            version++;
        }
    }

    /** Returns a number that changes whenever the settings or the secrets change. */
    public int version() {
        return version;
    }

    /** Returns the settings that are in effect. */
    public SecuritySettings settings() {
        return policy.settings();
    }

    // ---- methods that the channels call

    LinkPolicy policy() {
        return policy;
    }

    /** Returns the security policy for the links of one transport. */
    LinkPolicy policy(String transport, boolean verifiesNames) {
        LinkPolicy current = policy;
        Optional<String> refusal = tlsRefusal(transport, verifiesNames);
        return refusal.isEmpty()
                ? current
                : new LinkPolicy(current.group(), current.settings(), current.keyring(), refusal);
    }

    void opened(SecureChannel channel) {
        channels.add(channel);
    }

    void closed(SecureChannel channel) {
        channels.remove(channel);
    }

    void countForgery() {
        forged.run();
    }

    // ---- the status

    /**
     * See {@link org.consort.GroupAdmin#security}.
     *
     * @param isMember whether a peer is in the view. A former member can't admit anybody, whatever level it accepts
     */
    public SecurityStatus status(Predicate<MemberId> isMember) {
        LinkPolicy current = policy;
        SecurityLevel minimum = current.settings().minimum();
        return new SecurityStatus(
                current.settings().level(),
                minimum,
                minimum != SecurityLevel.NONE
                        && channels.stream()
                                .flatMap(SecureChannel::unprotectedPeers)
                                .noneMatch(isMember),
                current.keyring().names(),
                channels.stream()
                        .flatMap(SecureChannel::links)
                        .sorted(Comparator.comparing(link -> link.peer().name()))
                        .toList());
    }

    /**
     * Returns the message of the condition {@code SECURITY_TRANSITION}, or an empty string if no transition between
     * security levels is in progress.
     */
    public String transitionWarning() {
        SecuritySettings settings = settings();
        return settings.minimum() == settings.level()
                ? ""
                : "security.transition is set, so this node still accepts links at level " + settings.minimum()
                        + ". Remove the setting when all links are " + settings.level() + ": see 'consort group links'";
    }

    /**
     * Returns the message of the condition {@code SECURITY_NOT_APPLIED}, or an empty string if the configured settings
     * and secrets are fully in effect.
     */
    public String unappliedWarning() {
        if (isEditPending) {
            return "the configured security settings are not in effect, and this node still accepts level "
                    + settings().minimum() + (tlsTransport.isEmpty() ? " without requiring TLS" : "")
                    + ": 'consort status' and the log say why";
        } else if (settings().level() == SecurityLevel.NONE) {
            return "";
        }
        String error = fileError;
        if (!error.isEmpty()) {
            return "this node keeps its previous secrets, and would fail to start after a restart, because " + error;
        }
        List<String> denying = channels.stream()
                .flatMap(SecureChannel::denyingPeers)
                .distinct()
                .sorted()
                .toList();
        return denying.isEmpty()
                ? ""
                : "this node's first secret, '" + policy.keyring().names().get(0) + "', is denied by "
                        + String.join(", ", denying) + ". The open links work, but can't be reopened: add the secret"
                        + " to the secrets file of every node";
    }

    /** See {@link org.consort.GroupSpi#sign}. */
    public List<String> sign(byte[] content) {
        LinkPolicy current = policy;
        byte[] digest = KeyExchange.digest(content);
        return current.keyring().entries().stream()
                .map(entry -> HexFormat.of().formatHex(entry.secret().prove(current.group(), RECORD_ROLE, digest)))
                .toList();
    }

    /** Returns true if this node accepts a stack change that the member with the given name requests. */
    public boolean mayChange(String member) {
        return settings().operators().isEmpty() || settings().operators().contains(member);
    }

    /** Returns the message for refusing a change that a member requests which is not an operator. */
    public String onlyOperators(String member) {
        return "'" + member + "' is not among security.operators " + settings().operators();
    }
}
