package org.consort.features.machine;

import java.util.ArrayList;
import java.util.List;
import org.consort.Group;
import org.consort.feature.FeatureDefinition;
import org.consort.spi.model.StateMachineContext;

/**
 * Signs the installed features with each new secret of this node, as long as an old secret can still verify them. The
 * features therefore stay trusted when the secret is rotated. Runs on the group's thread.
 */
final class SignatureRenewal {

    private final Group group;
    private final RetriedEntry entry;

    /** The most recent combination of secrets and feature revision for which no signature was missing. */
    private Situation complete = new Situation(List.of(), -1);

    /**
     * A combination of this node's secrets and the revision of the installed features.
     *
     * @param keyring the signatures of a constant message, which change whenever the secrets change
     */
    private record Situation(List<String> keyring, long revision) {}

    SignatureRenewal(StateMachineContext context, Group group) {
        this.group = group;
        // A failed entry needs no retry, because the next tick finds the missing signatures again.
        this.entry = new RetriedEntry(context, () -> {});
    }

    void tick(FeatureState state) {
        Situation present =
                new Situation(group.spi().sign(new byte[0]), state.installed().revision());
        if (present.equals(complete) || entry.isInFlight()) {
            return;
        }
        List<Entries.Renewal> renewals = new ArrayList<>();
        for (FeatureDefinition feature : state.installed().features()) {
            Signatures own = Signatures.of(group, feature);
            if (state.signatures(feature).hasAnyOf(own)
                    && !state.signatures(feature).hasAllOf(own)) {
                renewals.add(new Entries.Renewal(feature.name(), own));
            }
        }
        if (renewals.isEmpty()) {
            complete = present;
        } else {
            entry.submit(Entries.sign(present.revision(), renewals));
        }
    }
}
