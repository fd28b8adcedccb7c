package org.consort.standby;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consort.commands.CommandLine;

/** The arguments of a candidate. The address and the device are empty if the service has no address. */
record StandbySettings(
        String service,
        List<String> program,
        String address,
        String device,
        Optional<String> check,
        Optional<String> fence,
        long leaseMillis,
        long startTimeoutMillis,
        long checkTimeoutMillis,
        long stopTimeoutMillis) {

    private static final long MIN_LEASE_MILLIS = 6000;

    /**
     * The maximum length of a lease. A candidate waits this long for an earlier holder whose record the group may have
     * lost, so all versions of Consort must use the same value.
     */
    static final long MAX_LEASE_MILLIS = 15_000;

    /** Parses a command line. Throws {@link IllegalArgumentException} with a message for the user. */
    static StandbySettings of(CommandLine line) {
        List<String> operands = line.operands(Integer.MAX_VALUE);
        if (operands.size() < 2) {
            throw new IllegalArgumentException("the program is missing: use 'SERVICE -- PROGRAM'");
        }
        checkName("service", operands.get(0));
        String address = text(line, "--address").orElse("");
        if (line.has("--address") != line.has("--device")) {
            throw new IllegalArgumentException("--address and --device must be given together");
        } else if (!address.matches("|(\\d+(\\.\\d+){3}|\\p{XDigit}*:[\\p{XDigit}:]+)/[1-9]\\d*")) {
            throw new IllegalArgumentException(
                    "--address must be an address with a prefix length, such as 10.0.0.50/24 or fd00::50/64, not '"
                            + address + "'");
        }
        long leaseMillis = millis(line, "--lease", MIN_LEASE_MILLIS);
        if (leaseMillis < MIN_LEASE_MILLIS) {
            throw new IllegalArgumentException(
                    "--lease is too short to be safe: a holder needs 4 s to outlast the failure of another member, and"
                            + " 2 s to stop. Use at least 6s");
        } else if (leaseMillis > MAX_LEASE_MILLIS) {
            throw new IllegalArgumentException(
                    "--lease is too long to be safe: if the group loses its state, the other candidates wait only 15 s"
                            + " for this one. Use at most 15s");
        }
        return new StandbySettings(
                operands.get(0),
                operands.subList(1, operands.size()),
                address,
                text(line, "--device").orElse(""),
                text(line, "--check"),
                text(line, "--fence"),
                leaseMillis,
                millis(line, "--start-timeout", 60_000),
                millis(line, "--check-timeout", 5000),
                millis(line, "--stop-timeout", 10_000));
    }

    static void checkName(String what, String name) {
        if (!name.matches("\\w[\\w.-]{0,63}")) {
            throw new IllegalArgumentException("invalid " + what + " '" + name
                    + "': use 1 to 64 letters, digits, '.', '_' or '-', and begin with a letter or a digit");
        }
    }

    /**
     * Returns the value of an option, and rejects a blank value. An unset variable in a script must not turn into an
     * empty fence command, which would always succeed.
     */
    private static Optional<String> text(CommandLine line, String option) {
        if (line.values(option).size() > 1 || line.values(option).stream().anyMatch(String::isBlank)) {
            throw new IllegalArgumentException(option + " requires exactly one value that is not empty");
        }
        return line.value(option);
    }

    private static long millis(CommandLine line, String option, long otherwise) {
        long millis = line.duration(option).map(Duration::toMillis).orElse(otherwise);
        if (millis == 0 || millis > Duration.ofHours(1).toMillis()) {
            throw new IllegalArgumentException(option + " must be more than 0s and at most 1h");
        }
        return millis;
    }
}
