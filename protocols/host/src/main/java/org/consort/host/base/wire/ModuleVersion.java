package org.consort.host.base.wire;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.consort.VersionLevel;
import org.consort.spi.MalformedException;
import org.consort.spi.WireVersion;

/**
 * The name of one of a node's modules, together with its wire version. The text form is the name, a slash and the
 * version.
 *
 * @param name the type of a protocol, or the name of a model
 */
public record ModuleVersion(String name, WireVersion wire) {

    /**
     * The wire version of the host's own log entries and of its part of a snapshot. A change to these formats needs a
     * new minor number, and must not take effect until the group's version level has reached that number, because
     * members ignore entries that they can't decode.
     */
    public static final ModuleVersion HOST = new ModuleVersion(VersionLevel.HOST, new WireVersion(1, 2));

    /** The host's version level from which the group remembers a checksum with the ID of each message. */
    public static final int ID_CHECKSUMS = 1;

    /** The host's version level from which a member sends {@link FrameKind#LEAVING} before it leaves. */
    public static final int LEAVE_NOTICES = 2;

    /** Parses the text form. A text without a version denotes the first wire version. */
    public static ModuleVersion parse(String text) {
        int slash = text.lastIndexOf('/');
        try {
            return slash < 0
                    ? new ModuleVersion(text, WireVersion.FIRST)
                    : new ModuleVersion(text.substring(0, slash), WireVersion.parse(text.substring(slash + 1)));
        } catch (IllegalArgumentException e) {
            throw new MalformedException("a module with an invalid version: " + text);
        }
    }

    /** Parses several modules, and returns their wire versions by name. */
    public static Map<String, WireVersion> byName(List<String> texts) {
        return texts.stream()
                .map(ModuleVersion::parse)
                .collect(Collectors.toUnmodifiableMap(
                        ModuleVersion::name, ModuleVersion::wire, (first, second) -> first));
    }

    /** Returns the module with the given name from a list of modules in text form. */
    public static Optional<ModuleVersion> find(String name, List<String> texts) {
        return texts.stream()
                .map(ModuleVersion::parse)
                .filter(version -> version.name().equals(name))
                .findFirst();
    }

    /**
     * Returns the reason why this module is incompatible with modules that have the given wire version, or empty if it
     * is compatible.
     */
    public Optional<String> mismatch(String what, WireVersion others) {
        return wire.understands(others)
                ? Optional.empty()
                : Optional.of(what + mismatchPhrase() + others
                        + ": they are incompatible; install a version that uses wire version " + others.major() + ".x");
    }

    /** Returns true if the text contains a {@link #mismatch} of this module, which another node may have written. */
    public boolean isMismatchedIn(String text) {
        return text.contains(mismatchPhrase());
    }

    private String mismatchPhrase() {
        return " '" + name + "' uses wire version " + wire + ", but the group uses ";
    }

    /**
     * Returns the reason why this module is too old for a group at the given version level, or empty if it supports
     * that level.
     */
    public Optional<String> below(int level) {
        return wire.minor() >= level
                ? Optional.empty()
                : Optional.of(
                        "the group's version level of '" + name + "' is " + level + ", but this node supports only "
                                + wire.minor() + ": upgrade this node. A level can't be lowered");
    }

    @Override
    public String toString() {
        return name + "/" + wire;
    }
}
