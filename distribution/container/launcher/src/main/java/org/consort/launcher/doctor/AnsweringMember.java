package org.consort.launcher.doctor;

import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.consort.MemberId;
import org.consort.launcher.client.ApiClient;

/**
 * A member that has answered a probe. If its HTTP API is at the port that {@code consort create} assigns, the API
 * provides the member's time and the names of all members.
 *
 * @param id the ID of the member
 * @param address the address at which the transport reached the member
 */
record AnsweringMember(MemberId id, String address) {

    private static final int TIMEOUT_MILLIS = 1_000;
    private static final int HTTP_FROM_PORT = 80;
    private static final int RANDOM_BITS = 16;
    /**
     * The tolerated difference between clocks. It allows for the response time, and for HTTP headers having only whole
     * seconds.
     */
    private static final long CLOCK_MILLIS = 3_000;

    /** Compares the member with the checked node, and reports a clock difference or a duplicate node name. */
    List<Finding> compare(CheckedNode node, CheckedNode.Group group) {
        List<Finding> found = new ArrayList<>();
        long now = System.currentTimeMillis();
        long ahead = Math.max(
                (id.incarnation() >>> RANDOM_BITS) - now,
                time().stream().map(there -> there - now).findFirst().orElse(0));
        long behind = time().stream().map(there -> now - there).findFirst().orElse(0);
        if (ahead > CLOCK_MILLIS || behind > CLOCK_MILLIS) {
            found.add(
                    new Finding(
                            "the clock of " + id.name() + " is " + Math.max(ahead, behind) / 1000 + " s "
                                    + (ahead > CLOCK_MILLIS ? "ahead of" : "behind") + " this machine's clock",
                            "synchronise both clocks with NTP: certificates, logs and the order of a node's incarnations depend on them"));
        }
        if (!node.runs()) {
            findDuplicateName(node, group).ifPresent(found::add);
        }
        return found;
    }

    private String api() {
        int colon = address.lastIndexOf(':');
        return address.substring(0, colon + 1) + (Integer.parseInt(address.substring(colon + 1)) + HTTP_FROM_PORT);
    }

    private OptionalLong time() {
        try {
            if (URI.create("http://" + api() + "/health/live").toURL().openConnection()
                    instanceof HttpURLConnection connection) {
                connection.setConnectTimeout(TIMEOUT_MILLIS);
                connection.setReadTimeout(TIMEOUT_MILLIS);
                connection.getResponseCode();
                long date = connection.getDate();
                connection.disconnect();
                return date == 0 ? OptionalLong.empty() : OptionalLong.of(date);
            }
        } catch (IOException | IllegalArgumentException e) {
            // There is no API at that port, so the clocks can't be compared.
            return OptionalLong.empty();
        }
        return OptionalLong.empty();
    }

    /** Looks for a member that has this node's name and is not a seed. */
    private Optional<Finding> findDuplicateName(CheckedNode node, CheckedNode.Group group) {
        List<String> seeds = group.addresses();
        try {
            if (new ApiClient(api())
                            .get("/v1/groups/" + group.name() + "/members")
                            .get("members")
                    instanceof List<?> members) {
                return members.stream()
                        .filter(each -> each instanceof Map<?, ?> member
                                && node.name().equals(member.get("name"))
                                // Skip members that have a seed's address, because the seeds are probed directly.
                                && seeds.stream().noneMatch(String.valueOf(member.get("addresses"))::contains))
                        .findFirst()
                        .map(each -> new Finding(
                                "group '" + group.name() + "' already has another member named '" + node.name() + "'",
                                "give this node a unique name in etc/org.consort.node.cfg; if that member is this node's previous incarnation,"
                                        + " wait until the group has excluded it"));
            }
        } catch (IOException | IllegalArgumentException e) {
            // There is no API at that port, or it requires a token. The node will then detect a duplicate name itself
            // when it joins.
            return Optional.empty();
        }
        return Optional.empty();
    }
}
