package org.consort.host.base.security;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.ProtocolStack;
import org.consort.host.base.security.SecurityLevel.Kind;
import org.consort.spi.transport.CertificateIdentity;
import org.consort.spi.transport.Certificates;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;

/**
 * How one node protects one group. In the log, and inside the host, the transport of a stack is the name of a
 * <em>network path</em>: a transport at a security level, such as {@code tcp+encrypted:k1}. So a change of the level is
 * a migration to another path, like a change of the transport. Users see the two separately. Thread-safe.
 */
public final class GroupSecurity {

    private final String group;
    private final SecuritySettings settings;
    private final Runnable forged;
    private final Optional<CertificateIdentity> identity;
    private Optional<SecretFile> secrets;

    private GroupSecurity(
            String group, SecuritySettings settings, Optional<CertificateIdentity> identity, Runnable forged) {
        this.group = group;
        this.settings = settings;
        this.identity = identity;
        this.forged = forged;
        this.secrets = readSecrets();
    }

    /**
     * Reads the files that the settings name.
     *
     * @param forged called for each frame that came over a protected link and failed authentication, and for each
     *     forged crash report
     * @throws IllegalArgumentException if one of them is not valid, or the configured level needs something that is
     *     missing
     */
    public static GroupSecurity read(String group, String node, SecuritySettings settings, Runnable forged) {
        Optional<CertificateIdentity> identity = settings.keystore().isEmpty()
                ? Optional.empty()
                : Optional.of(new CertificateIdentity(Certificates.read(
                        Path.of(settings.keystore()), Path.of(settings.truststore()), Path.of(settings.password()))));
        identity.ifPresent(id -> id.certificates().requireName(node));
        GroupSecurity read = new GroupSecurity(group, settings, identity, forged);
        read.refusal(read.resolveLevel(settings.level())).ifPresent(why -> {
            throw new IllegalArgumentException("group " + group + ": security=" + settings.level() + ", but " + why);
        });
        return read;
    }

    private Optional<SecretFile> readSecrets() {
        return settings.secrets().isEmpty()
                ? Optional.empty()
                : Optional.of(SecretFile.read(Path.of(settings.secrets())));
    }

    /** A level with the name of its key, if there is only one that it can be. */
    private synchronized SecurityLevel resolveLevel(String text) {
        SecurityLevel level = SecurityLevel.parse(text.isEmpty() ? "none" : text);
        if (level.kind() == Kind.NONE || !level.key().isEmpty() || secrets.isEmpty()) {
            return level;
        }
        return secrets.get().names().size() == 1
                ? new SecurityLevel(
                        level.kind(), secrets.get().names().iterator().next())
                : level;
    }

    /** The network path that this node would found the group on. */
    public String configured(String transport) {
        return SecurityLevel.path(transport, resolveLevel(settings.level()).toString());
    }

    /**
     * A stack as the log names it, from one that a user asks for.
     *
     * @param present the network path that the group is on, for what the user leaves open
     */
    public ProtocolStack inner(ProtocolStack asked, String present) {
        String transport = asked.transport().isEmpty() ? SecurityLevel.transport(present) : asked.transport();
        String level = asked.security().isEmpty()
                ? SecurityLevel.security(present)
                : resolveLevel(asked.security()).toString();
        return new ProtocolStack(asked.protocol(), SecurityLevel.path(transport, level), "", asked.settings());
    }

    /** A stack as users see it, from one that the log names. */
    public static ProtocolStack outer(ProtocolStack named) {
        return new ProtocolStack(
                named.protocol(),
                SecurityLevel.transport(named.transport()),
                SecurityLevel.security(named.transport()),
                named.settings());
    }

    /** A transport at the security level of a path. */
    public Transport over(Transport open, String path) {
        SecurityLevel level = SecurityLevel.of(path);
        return level.kind() == Kind.NONE
                ? open
                : new SecureTransport(
                        open,
                        level,
                        new Credentials(
                                group + ChannelRequest.LEVEL_MARK + level,
                                secret(level.key()).orElse(new byte[0]),
                                identity,
                                settings.members()),
                        forged);
    }

    /** Why this node can't use a path; empty if it can. */
    public Optional<String> refusal(String path, Transport transport) {
        SecurityLevel level = SecurityLevel.of(path);
        if (level.kind() == Kind.NONE && transport.isExposed() && !settings.unprotected()) {
            return Optional.of("transport '" + SecurityLevel.transport(path) + "' listens on " + transport.address()
                    + ", which other machines can reach, and the group is not protected there: set 'security' to"
                    + " encrypted or authenticated, with 'security.secrets' or certificates; or give the"
                    + " transport certificates (tcp: 'tls.keystore'); or bind it to 127.0.0.1; or set"
                    + " security.unprotected=true if nobody else can access the network");
        }
        return refusal(level);
    }

    private Optional<String> refusal(SecurityLevel level) {
        if (level.kind() == Kind.NONE) {
            return Optional.empty();
        }
        if (!KeyExchange.isSupported()) {
            return Optional.of(
                    "this Java runtime has no X25519, which 'security' needs: add the module jdk.crypto.ec with --add-modules");
        }
        if (level.key().isEmpty()) {
            List<String> names = names();
            if (names.size() > 1) {
                return Optional.of("there are several secrets: choose one, as in security=" + level + ":" + names.get(0)
                        + "; the secrets are " + names);
            }
            return identity.isPresent()
                    ? Optional.empty()
                    : Optional.of(
                            "there is neither a secret nor a certificate: set 'security.secrets' to a file of "
                                    + "lines NAME = SECRET, or 'security.keystore', 'security.truststore' and 'security.password'");
        }
        return secret(level.key()).isPresent()
                ? Optional.empty()
                : Optional.of("there is no secret '" + level.key() + "'; the secrets are " + names()
                        + (settings.secrets().isEmpty() ? ": set 'security.secrets'" : " in " + settings.secrets()));
    }

    private synchronized List<String> names() {
        return secrets.map(read -> List.copyOf(read.names())).orElse(List.of());
    }

    /** Also finds a secret that was added to the file after it was read. */
    private synchronized Optional<byte[]> secret(String name) {
        if (secrets.isPresent() && secrets.get().get(name).isEmpty() && !name.isEmpty()) {
            try {
                secrets = readSecrets();
            } catch (IllegalArgumentException e) {
                // The secrets that were read before are still valid.
                return Optional.empty();
            }
        }
        return secrets.flatMap(read -> read.get(name));
    }

    /**
     * The path that a node tries next when it is denied on this one: at the same level with another of its secrets, or
     * at a higher level. It is never below the configured level, whatever other nodes say.
     */
    public Optional<String> nextAfter(String path) {
        List<SecurityLevel> all = new ArrayList<>();
        Kind least = SecurityLevel.parse(settings.level()).kind();
        for (Kind kind : Kind.values()) {
            if (kind != Kind.NONE && kind.compareTo(least) >= 0) {
                names().forEach(name -> all.add(new SecurityLevel(kind, name)));
                if (identity.isPresent()) {
                    all.add(new SecurityLevel(kind, ""));
                }
            }
        }
        if (least == Kind.NONE) {
            all.add(SecurityLevel.NONE);
        }
        SecurityLevel here = SecurityLevel.of(path);
        int at = all.indexOf(here);
        SecurityLevel next = all.isEmpty() ? here : all.get((at + 1) % all.size());
        return next.equals(here)
                ? Optional.empty()
                : Optional.of(SecurityLevel.path(SecurityLevel.transport(path), next.toString()));
    }

    /** Whether this node accepts a change of the stack from a member of this name. */
    public boolean mayChange(String member) {
        return settings.operators().isEmpty() || settings.operators().contains(member);
    }

    /** The reason for refusing a change from a member that is not an operator. */
    public String onlyOperators(String member) {
        return "'" + member + "' is not among security.operators " + settings.operators();
    }
}
