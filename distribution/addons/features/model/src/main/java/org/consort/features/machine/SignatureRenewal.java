package org.consort.features.machine;

import java.util.ArrayList;
import java.util.List;
import org.consort.Group;
import org.consort.feature.FeatureDefinition;
import org.consort.spi.model.StateMachineContext;

/**
 * Signs the installed features with each new secret of this node, while an old secret still proves them. The features
 * therefore outlast a change of the secret. Group's thread.
 */
final class SignatureRenewal {

    private final Group group;
    private final RetriedEntry entry;

    /** The last situation in which no signature was missing. */
    private Situation complete = new Situation(List.of(), -1);

    /** @param keyring the signatures of a constant, which change with the secrets */
    private record Situation(List<String> keyring, long revision) {}

    SignatureRenewal(StateMachineContext context, Group group) {
        this.group = group;
        // The next tick finds the missing signatures again.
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
