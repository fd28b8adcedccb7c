package org.consort.control.machine;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.control.Target;

/**
 * Resolves a {@link Target} to a list of {@link TargetState}s. The selected members come first, oldest first. They are
 * followed by the target names that match no member, which count as lost from the start.
 */
final class TargetResolver {

    private TargetResolver() {}

    static List<TargetState> of(Target target, List<Member> members) {
        List<TargetState> targets = new ArrayList<>();
        TreeSet<String> absent = new TreeSet<>();
        if (target instanceof Target.Named named) {
            absent.addAll(named.names());
        }
        for (Member member : members) {
            if (target.selects(member)) {
                targets.add(new TargetState(member.ordinal(), member.id()));
                absent.remove(member.name());
            }
        }
        absent.forEach(name -> targets.add(new TargetState(TargetState.ABSENT, new MemberId(name, 0))));
        return targets;
    }
}
