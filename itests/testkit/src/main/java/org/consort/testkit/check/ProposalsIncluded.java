package org.consort.testkit.check;

import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that each member's final value contains every proposal of every live member (inclusion). Values are maps from
 * names to numbers, and a greater number contains a smaller one. Not thread-safe.
 */
public final class ProposalsIncluded {

    private final Map<String, Map<String, Long>> proposed = new TreeMap<>();

    /** Records a proposal. */
    public void proposed(String member, Map<String, Long> value) {
        Map<String, Long> all = proposed.computeIfAbsent(member, m -> new TreeMap<>());
        value.forEach((name, number) -> all.merge(name, number, Math::max));
    }

    /** Records that a member died. Its proposals may be lost. */
    public void died(String member) {
        proposed.remove(member);
    }

    /** Checks a member's final value. Returns a description of what is missing, or empty if nothing is. */
    public Optional<String> violation(String who, Map<String, Long> held) {
        return proposed.entrySet().stream()
                .filter(each -> !LatticeAgreement.contains(held, each.getValue()))
                .findFirst()
                .map(each -> who + " ended with " + held + ", without some of " + each);
    }
}
