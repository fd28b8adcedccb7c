package org.consort.host.base.metrics;

import java.util.Set;
import java.util.TreeMap;
import org.consort.ProtocolStack;

/**
 * Builds the messages that advise an operator on a blocked group. Forcing the group can lose data, so it is suggested
 * last.
 *
 * @param group the group's name
 * @param stack the group's current stack
 */
public record ForceAdvice(String group, ProtocolStack stack) {

    /** The first advice to the operator of any group that is waiting for missing nodes. */
    public static final String BRING_BACK =
            "Bring the missing nodes back first: start them with their data directories, or repair the network";

    /**
     * Returns advice on what an operator can do about the nodes that this node is waiting for, and on what may be lost
     * by forcing the group.
     *
     * @param forgetful nodes that have returned without their files
     * @param unheard nodes outside the view that may have the group's state
     */
    public String text(Set<String> forgetful, Set<String> unheard) {
        String further = unheard.isEmpty()
                ? ""
                : " and " + String.join(", ", unheard) + ", which may also have the group's state,";
        String condition = forgetful.isEmpty()
                ? "Only if the missing nodes" + further + " never return, and are not serving without this node"
                : String.join(", ", forgetful)
                        + " returned without files (see consort.data), and can't report which other nodes may have the"
                        + " group's state. Only if no other node has that state";
        return BRING_BACK + ". " + condition + ", force the group with: " + command()
                + ", or in an application with GroupAdmin.changeStack or the Actuator endpoint. The group then continues with the state of the reachable"
                + " nodes, and any data that only the missing nodes have is lost";
    }

    /** Returns the shell command that forces the group to continue with its current protocol and settings. */
    public String command() {
        StringBuilder words = new StringBuilder(stack.protocol());
        new TreeMap<>(stack.settings())
                .forEach((key, value) ->
                        words.append(' ').append(key).append('=').append(value));
        return "consort shell \"stack set " + group + " " + words + " --force\"";
    }
}
