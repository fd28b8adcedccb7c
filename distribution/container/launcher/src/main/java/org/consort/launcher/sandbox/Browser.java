package org.consort.launcher.sandbox;

import java.io.IOException;
import java.util.Map;
import java.util.Optional;

/**
 * Opens pages in the browser of a user at this machine.
 *
 * @param program the desktop's program that opens URLs
 */
record Browser(String program) {

    /** Returns the browser of this desktop; empty if there is no desktop, or if the user is logged in remotely. */
    static Optional<Browser> at(Map<String, String> environment, String system) {
        if (environment.containsKey("SSH_CONNECTION")) {
            return Optional.empty();
        } else if (system.startsWith("Mac")) {
            return Optional.of(new Browser("open"));
        }
        return environment.containsKey("DISPLAY") || environment.containsKey("WAYLAND_DISPLAY")
                ? Optional.of(new Browser("xdg-open"))
                : Optional.empty();
    }

    /** Opens a member's web console in the browser. */
    void open(SandboxMember member) {
        try {
            new ProcessBuilder(program, member.api().root())
                    .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
        } catch (IOException e) {
            // Ignore the failure. The address has been printed, so the user can open it manually.
            return;
        }
    }
}
