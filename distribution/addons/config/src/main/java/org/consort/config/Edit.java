package org.consort.config;

import java.util.Optional;
import java.util.SortedSet;

/**
 * A change at this node that the group has not decided yet. Empty values stand for a deleted configuration.
 *
 * @param base the group's values as this node knew them when the change was made
 * @param wanted the base with the change
 * @param isSeed true if this node knew no version, so that the change counts only if the group has none either
 */
record Edit(Optional<Values> base, Optional<Values> wanted, boolean isSeed) {

    /**
     * Merges this change into the group's latest version. Returns empty if that version contains it already.
     *
     * @throws IllegalArgumentException if the change would undo something that this node has not seen
     */
    Optional<Version> mergeInto(String pid, Optional<Version> latest) {
        Optional<Values> current = latest.flatMap(Version::values);
        if (current.equals(wanted)) {
            return Optional.empty();
        } else if (isSeed && latest.isPresent()) {
            throw new IllegalArgumentException(difference(wanted, current));
        } else if (current.equals(base)) {
            Version next = Version.after(latest, pid, wanted);
            return Optional.of(isSeed ? next.asSeed() : next);
        } else if (base.isEmpty() || wanted.isEmpty() || current.isEmpty()) {
            throw new IllegalArgumentException(
                    "another member has " + (current.isEmpty() ? "deleted" : "changed") + " it in the meantime");
        }
        SortedSet<String> conflicts = base.get().differences(wanted.get());
        conflicts.retainAll(base.get().differences(current.get()));
        conflicts.retainAll(wanted.get().differences(current.get()));
        if (!conflicts.isEmpty()) {
            throw new IllegalArgumentException("another member has changed " + conflicts + " in the meantime");
        }
        Optional<Values> merged =
                Optional.of(current.get().changed(base.get(), wanted.get()).checked());
        return merged.equals(current) ? Optional.empty() : Optional.of(Version.after(latest, pid, merged));
    }

    /** Says how a node's own values differ from the group's, without quoting any. */
    static String difference(Optional<Values> own, Optional<Values> group) {
        return group.map(values -> "the group already has this configuration, with other values for "
                        + values.differences(own.orElse(Values.NONE)))
                .orElse("the group has deleted this configuration");
    }
}
