package org.consort.host.kernel.context;

import java.util.Set;
import java.util.TreeMap;
import org.consort.ProtocolStack;

/**
 * The texts that tell an operator how to force a group to continue.
 *
 * @param group the group's name
 * @param stack the group's current stack
 */
public record ForceAdvice(String group, ProtocolStack stack) {

    /**
     * What an operator can do if the nodes that this one waits for never return, and what that may lose.
     *
     * @param forgetful nodes that have returned without their files
     * @param unheard nodes outside the view that may have the group's state
     */
    public String text(Set<String> forgetful, Set<String> unheard) {
        String further = unheard.isEmpty()
                ? ""
                : " and " + String.join(", ", unheard) + ", which may also have the group's state,";
        String condition = forgetful.isEmpty()
                ? "If the missing nodes" + further + " never return, and do not continue without this one either"
                : String.join(", ", forgetful)
                        + " returned without files (see consort.data), and can't report who else may have the"
                        + " group's state. If nobody has";
        return condition + ", force the group with: " + command()
                + ", or in an application with Group.changeStack or the Actuator endpoint. The group then continues with the state of the reachable"
                + " nodes, and anything that only the others have is lost";
    }

    /** The command that restarts the group's current protocol. */
    public String command() {
        StringBuilder words = new StringBuilder(stack.protocol());
        new TreeMap<>(stack.settings())
                .forEach((key, value) ->
                        words.append(' ').append(key).append('=').append(value));
        return "consort shell \"stack set " + group + " " + words + " --force\"";
    }
}
