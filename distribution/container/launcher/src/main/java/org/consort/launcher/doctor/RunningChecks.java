package org.consort.launcher.doctor;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.commands.CommandException;
import org.consort.commands.Json;
import org.consort.launcher.client.AdminSocket;
import org.consort.launcher.client.HandOver;

/** The problems that a running container reports, with remedies. */
final class RunningChecks {

    static final String RENEW =
            "replace the files; a running node reads them within ten seconds. See docs/operations/security-levels.md";

    private static final String START_BUNDLE =
            "start the bundle: 'consort shell lb' shows its ID, and 'consort shell felix:start ID' starts it";
    private static final String BRING_BACK =
            "bring the missing nodes back: start them, or repair their network or disks; see docs/operations/blocked-groups.md";

    /** Pairs of a substring of a reported problem and the remedy for that problem. The first match is used. */
    private static final List<List<String>> REMEDIES = List.of(
            List.of(" is stopped, so ", START_BUNDLE),
            List.of("File Install, which is stopped", START_BUNDLE),
            List.of("logback.xml is not used", "correct or delete that file, and restart the node"),
            List.of("same name as this node", "give each node a unique name in etc/org.consort.node.cfg"),
            List.of("wire version", "run the same version on both nodes: put the newer bundles into deploy/"),
            List.of(
                    "another security level",
                    "use the same secret and security level on all members: see docs/operations/security-levels.md"),
            List.of("Bring the missing nodes back", BRING_BACK),
            List.of("has overwritten entries", "read the files that the message names, and then delete them"),
            List.of("too few of the voters", BRING_BACK),
            List.of("is waiting for other voters", BRING_BACK),
            List.of("may still have the group's state", BRING_BACK),
            List.of(
                    "not the first seed",
                    "start the node whose address is the first seed, or change the first seed on all nodes"),
            List.of(
                    "org.consort.http: waits for org.osgi",
                    "wait: the HTTP server starts when the groups have formed, or after ten seconds"),
            List.of("opens when the groups have formed", "wait: this takes at most ten seconds"),
            List.of("to become writable", "make the data directory writable, or free some disk space"),
            List.of(".cfg can't be read", "correct that file"),
            List.of("waits for another member", "start another member, or undo the edit"),
            List.of(".cfg waits for", "wait; if it lasts, provide what it waits for, or correct that file"),
            List.of(
                    "waits for",
                    "the component that it waits for is missing: put its bundle into deploy/, or its configuration into etc/"),
            List.of("is not used by any component", "rename the file; docs/operations/running.md lists the names"));

    private static final String OTHER = "see log/consort.log for details";

    private RunningChecks() {}

    /** Asks the container of a home for its status. */
    static List<Finding> of(Path home) {
        if (HandOver.isStopping(home)) {
            return List.of(new Finding("the container is stopping", "wait; 'consort stop' shows what it waits for"));
        }
        ByteArrayOutputStream status = new ByteArrayOutputStream();
        try {
            new AdminSocket(home).status("--json", Duration.ZERO, status);
            return read(status.toString(StandardCharsets.UTF_8));
        } catch (IOException | CommandException | IllegalArgumentException e) {
            return List.of(new Finding(String.valueOf(e.getMessage()), OTHER));
        }
    }

    /** Finds the problems in the output of {@code status --json}. */
    static List<Finding> read(String status) {
        List<Finding> found = new ArrayList<>();
        for (Object each : Json.parse(status).get("problems") instanceof List<?> problems ? problems : List.of()) {
            if (each instanceof Map<?, ?> problem) {
                finding(problem).ifPresent(found::add);
            }
        }
        return found;
    }

    private static Optional<Finding> finding(Map<?, ?> problem) {
        String code = String.valueOf(problem.get("code"));
        boolean isCondition = Stream.of(Group.Condition.Kind.values())
                .anyMatch(kind -> kind.name().equals(code));
        String what = (isCondition ? "group '" + problem.get("subject") + "': " : "") + problem.get("message");
        return switch (code) {
            case "NOT_VOTING", "VOTER_MISSING" ->
                Optional.of(new Finding(what, "'consort voters list' shows which voters are missing"));
            case "CERTIFICATE_UNUSABLE", "CERTIFICATE_REJECTED", "CERTIFICATE_EXPIRING" ->
                Optional.of(new Finding(String.valueOf(problem.get("message")), RENEW));
            case "RESCUE_FILE" -> Optional.of(new Finding(what, "see 'Rescue files' in docs/operations/backup.md"));
            default -> "NOTICE".equals(problem.get("severity")) ? Optional.empty() : Optional.of(finding(what));
        };
    }

    private static Finding finding(String what) {
        return new Finding(
                what,
                REMEDIES.stream()
                        .filter(remedy -> what.contains(remedy.get(0)))
                        .map(remedy -> remedy.get(1))
                        .findFirst()
                        .orElse(OTHER));
    }
}
