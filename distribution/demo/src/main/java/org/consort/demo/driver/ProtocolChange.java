package org.consort.demo.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Changes the demo's group from the ring to other protocols and back while lines are submitted. */
final class ProtocolChange {

    private static final double TIMEOUT_SECONDS = 30;

    /** How long the group stays on each protocol. */
    private static final double STAY_SECONDS = 0.8;

    private final DemoRun run;
    private final DemoResult result;

    ProtocolChange(DemoRun run, DemoResult result) {
        this.run = run;
        this.result = result;
    }

    /**
     * Switches the group to each of the protocols in turn, and back to the ring. The first member proposes each change,
     * and the method waits until all members have made it.
     */
    void thereAndBack(List<String> protocols, List<ObservedMember> members) throws InterruptedException {
        List<String> path = new ArrayList<>(List.of("ring", "ring"));
        path.addAll(1, protocols);
        boolean all = true;
        for (int step = 1; step < path.size(); step++) {
            all &= to(path.get(step), path.get(step - 1), step, members);
            run.runFor(STAY_SECONDS);
        }
        result.check(
                "every member switched from ring to " + String.join(" to ", protocols) + " and back under load", all);
    }

    private boolean to(String protocol, String from, int count, List<ObservedMember> members)
            throws InterruptedException {
        ObservedMember proposer = members.get(0);
        run.screen().printEvent(proposer.name() + " proposes to switch the group from " + from + " to " + protocol);
        proposer.answers().clear();
        proposer.send("stack " + protocol);
        run.await(
                "a change to " + protocol,
                TIMEOUT_SECONDS,
                () -> !proposer.answers().isEmpty());
        String outcome = proposer.answers().get(0);
        if (!outcome.startsWith("stack Done")) {
            run.screen().printEvent("the group did not change: " + outcome);
            return false;
        }
        List<Pause> pauses = pauses(members);
        long deadline = System.nanoTime() + TimeUnit.SECONDS.toNanos((long) TIMEOUT_SECONDS);
        while (!haveAll(pauses, protocol, count) && System.nanoTime() < deadline) {
            pauses = pauses(members);
        }
        for (int i = 0; i < members.size(); i++) {
            Pause pause = pauses.get(i);
            result.gap(
                    "during the switch from " + from + " to " + protocol,
                    members.get(i).name(),
                    pause.micros());
            run.screen()
                    .printEvent(members.get(i).name() + " runs on " + pause.protocol() + "; deliveries paused for "
                            + DemoResult.millis(pause.micros()));
        }
        return haveAll(pauses, protocol, count);
    }

    /**
     * Returns true if all members run on the protocol and have delivered something over it. A member counts a pause
     * only after such a delivery has ended it.
     */
    private static boolean haveAll(List<Pause> pauses, String protocol, int count) {
        return pauses.stream().allMatch(pause -> pause.protocol().equals(protocol) && pause.count() >= count);
    }

    /**
     * A member's report of its last stack change: the current protocol, the number of changes that it has counted, and
     * the length of the last pause.
     */
    private record Pause(String protocol, int count, long micros) {
        static Pause of(ObservedMember member) {
            String[] words = member.answers().get(0).split(" ");
            return new Pause(words[1], Integer.parseInt(words[2]), Long.parseLong(words[3]));
        }
    }

    private List<Pause> pauses(List<ObservedMember> members) throws InterruptedException {
        for (ObservedMember member : members) {
            member.answers().clear();
            member.send("pauses");
        }
        run.await(
                "the pauses",
                TIMEOUT_SECONDS,
                () -> members.stream().noneMatch(member -> member.answers().isEmpty()));
        return members.stream().map(Pause::of).toList();
    }
}
