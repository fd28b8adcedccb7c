package org.consort.launcher.sandbox;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.consort.commands.TextTable;
import org.consort.internal.ClientConnection;

/**
 * Prints information about the sandbox for the user.
 *
 * @param command the command by which this program was called
 * @param name the name of the subcommand, which is also the default folder
 * @param folder the folder of the sandbox
 */
record SandboxReport(String command, String name, Path folder) {

    /** Lists the members with their addresses after a start, and suggests commands to try. */
    void welcome(List<SandboxMember> members, Optional<FrontEnd> frontEnd) throws IOException {
        TextTable table = new TextTable(List.of("node", "home", "address", "console"));
        for (SandboxMember member : members) {
            table.row(List.of(
                    member.name(), place(member), member.address(), member.api().root()));
        }
        table.print(System.out);
        SandboxMember first = members.get(0);
        SandboxMember last = members.get(members.size() - 1);
        if (!ClientConnection.isOwnerVisible()) {
            System.out.println(
                    "a console accepts any user name; its password is in data/http-tokens in the node's home");
        }
        System.out.println();
        if (frontEnd.isPresent()) {
            System.out.println("try:");
            frontEnd.get().examples().forEach(example -> System.out.println("  " + example));
        } else {
            System.out.println("open a console in a browser, and try:");
            System.out.println("  " + command + " group members --home " + place(first));
            System.out.println("  " + command + " submit hello --home " + place(last));
            System.out.println("  " + command + " stack set quorum --home " + place(first));
        }
        System.out.println();
        System.out.println("'" + command + " " + name + " stop" + option() + "' stops it");
    }

    /**
     * Prints the state of all members. Returns exit code 0 if all are in one group, 1 if none runs, and 2 if something
     * is wrong.
     */
    int status(List<SandboxMember> sandboxMembers) throws IOException {
        TextTable table = new TextTable(List.of("node", "home", "address", "console", "state"));
        int running = 0;
        int complete = 0;
        for (SandboxMember member : sandboxMembers) {
            boolean runs = member.process().isPresent();
            int members = runs ? member.members() : 0;
            running += runs ? 1 : 0;
            complete += members == sandboxMembers.size() ? 1 : 0;
            String state = members > 0 ? "sees " + members : runs ? "not in the group" : "not running";
            table.row(List.of(
                    member.name(), place(member), member.address(), member.api().root(), state));
        }
        if (running == 0) {
            System.out.println(
                    "no sandbox is running in " + folder + "; '" + command + " " + name + option() + "' starts one");
            return 1;
        }
        table.print(System.out);
        return complete == sandboxMembers.size() ? 0 : 2;
    }

    private String place(SandboxMember member) {
        return folder.resolve(member.name()).toString();
    }

    private String option() {
        return folder.equals(Path.of(name)) ? "" : " --folder " + folder;
    }
}
