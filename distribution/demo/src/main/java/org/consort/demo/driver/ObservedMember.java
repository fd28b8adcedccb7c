package org.consort.demo.driver;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.demo.DriverConnection;

/** The driver's record of one member's state. */
final class ObservedMember {

    /** The fault that the driver has injected into the member. */
    enum Fault {
        /** No fault: the member is starting, or is in the group. */
        NONE("up"),
        /** The member's process was killed with SIGKILL. */
        KILLED("killed"),
        /** The member's process was paused with SIGSTOP. */
        PAUSED("paused");

        private final String word;

        Fault(String word) {
            this.word = word;
        }

        @Override
        public String toString() {
            return word;
        }
    }

    /**
     * The view that the member reported last.
     *
     * @param number the number of the view; 0 before the first view
     * @param self the member's own identity
     * @param members the identities of the view's members, oldest first
     */
    record ReportedView(long number, String self, List<String> members) {
        boolean has(String identity) {
            return members.contains(identity);
        }

        boolean hasSelf() {
            return members.contains(self);
        }

        Optional<String> oldest() {
            return members.stream().findFirst();
        }
    }

    private final DemoContainer container;
    private Optional<DriverConnection> connection = Optional.empty();
    private Fault fault = Fault.NONE;
    private String state = "STARTING";
    private String why = "";
    private ReportedView view = new ReportedView(0, "", List.of());
    private int delivered;
    private int outstanding;
    private final List<String> answers = new ArrayList<>();

    ObservedMember(DemoContainer container) {
        this.container = container;
    }

    String name() {
        return container.name();
    }

    DemoContainer container() {
        return container;
    }

    void connect(DriverConnection with) {
        connection = Optional.of(with);
    }

    /** Sends the member a message, which is lost if the member is not connected. */
    void send(String words) {
        connection.ifPresent(c -> c.send(words));
    }

    void recordFault(Fault what) {
        fault = what;
    }

    /**
     * Records that the member was resumed after a pause. It has yet to learn what the other members have decided in the
     * meantime.
     */
    void resume() {
        fault = Fault.NONE;
        state = "RESUMED";
    }

    Fault fault() {
        return fault;
    }

    /** Returns the member's state in the group, or the fault that the driver has injected. */
    String state() {
        return fault == Fault.NONE ? state : fault.toString();
    }

    String why() {
        return why;
    }

    ReportedView view() {
        return view;
    }

    int delivered() {
        return delivered;
    }

    int outstanding() {
        return outstanding;
    }

    void outstanding(int more) {
        outstanding += more;
    }

    void forgetOutstanding() {
        outstanding = 0;
    }

    /** Returns true if the member has no injected fault and is active in the group. */
    boolean isUp() {
        return fault == Fault.NONE && state.equals("ACTIVE") && view.hasSelf();
    }

    /** Answers to the driver's requests, oldest first. The caller clears them before a new request. */
    List<String> answers() {
        return answers;
    }

    /** Handles a message in which the member reports its state. */
    void hear(String[] words, String text) {
        switch (words[0]) {
            case "state" -> {
                state = words[1];
                why = text.substring(Math.min(text.length(), words[0].length() + words[1].length() + 2));
            }
            case "view" ->
                view = new ReportedView(
                        Long.parseLong(words[1]), words[2], List.of(words).subList(3, words.length));
            case "progress" -> delivered = Integer.parseInt(words[1]);
            default -> answers.add(text);
        }
    }
}
