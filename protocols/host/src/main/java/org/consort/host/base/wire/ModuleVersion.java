package org.consort.host.base.wire;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.consort.VersionLevel;
import org.consort.spi.MalformedException;
import org.consort.spi.WireVersion;

/**
 * A module of a node, and its wire version. As text: the name, a slash and the version.
 *
 * @param name type of a protocol, or name of a model
 */
public record ModuleVersion(String name, WireVersion wire) {

    /**
     * The host's own entries and its part of a snapshot. A change needs a new minor number, and must have no effect
     * until the group's version level has reached it: members ignore entries that they can't decode.
     */
    public static final ModuleVersion HOST = new ModuleVersion(VersionLevel.HOST, WireVersion.FIRST);

    /** Reads one; without a version it is the first. */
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

    /** Reads several. */
    public static Map<String, WireVersion> byName(List<String> texts) {
        return texts.stream()
                .map(ModuleVersion::parse)
                .collect(Collectors.toUnmodifiableMap(
                        ModuleVersion::name, ModuleVersion::wire, (first, second) -> first));
    }

    /** The one of this name among texts. */
    public static Optional<ModuleVersion> find(String name, List<String> texts) {
        return texts.stream()
                .map(ModuleVersion::parse)
                .filter(version -> version.name().equals(name))
                .findFirst();
    }

    /** Why this module can't work with others that have this wire version; empty if it can. */
    public Optional<String> mismatch(String what, WireVersion others) {
        return wire.understands(others)
                ? Optional.empty()
                : Optional.of(what + " '" + name + "' uses wire version " + wire + ", but the group uses " + others
                        + ": they are incompatible; install a version that uses wire version " + others.major() + ".x");
    }

    /** Why this module can't serve a group at this version level; empty if it can. */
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
