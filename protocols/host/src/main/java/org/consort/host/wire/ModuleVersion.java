package org.consort.host.wire;

import java.util.List;
import java.util.Optional;
import org.consort.spi.MalformedException;
import org.consort.spi.WireVersion;

/**
 * A module of a node, and its wire version. As text: the name, a slash and the version.
 *
 * @param name type of a protocol, or name of a model
 */
public record ModuleVersion(String name, WireVersion wire) {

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

    @Override
    public String toString() {
        return name + "/" + wire;
    }
}
