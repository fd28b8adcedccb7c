package org.consort.spring.boot;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.VoterId;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupsTest {

    @ParameterizedTest
    @CsvSource({
        "MODEL_FAILED, OUT_OF_SERVICE",
        "MODEL_STARTING, OUT_OF_SERVICE",
        "MODEL_DEGRADED, UP",
        "NOT_VOTING, OUT_OF_SERVICE",
        "VOTER_MISSING, UP"
    })
    void instance_is_out_of_service_while_a_model_is_failed_or_starting_or_the_node_is_not_voting(
            Group.Condition.Kind kind, String health) {
        assertEquals(health, health(Group.State.ACTIVE, List.of(), kind));
    }

    @ParameterizedTest
    @CsvSource({"JOINING, true, OUT_OF_SERVICE", "BLOCKED, true, UP", "JOINING, false, UP"})
    void an_instance_is_out_of_service_while_it_rejoins_a_durable_group(
            Group.State state, boolean isDurable, String health) {
        List<VoterId> voters = isDurable ? List.of(new VoterId("a", 1)) : List.of();
        assertEquals(health, health(state, voters, Group.Condition.Kind.UNAVAILABLE));
    }

    private static String health(Group.State state, List<VoterId> voters, Group.Condition.Kind kind) {
        Member member = new Member(0, new MemberId("a", 1), Map.of(), Map.of());
        View view = new View(1, 1, 0, View.Policy.MAJORITY, List.of(), 1, List.of(member));
        Group.Status status = new Group.Status(
                state,
                Optional.of(view),
                Optional.empty(),
                voters,
                List.of(),
                List.of(),
                List.of(new Group.Condition(kind, "planted")),
                false,
                List.of(),
                Duration.ZERO,
                Duration.ZERO);
        Group group = (Group) Proxy.newProxyInstance(
                Group.class.getClassLoader(),
                new Class<?>[] {Group.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "name" -> "main";
                    case "status" -> status;
                    default -> status.state();
                });
        return new Groups(List.of(group)).status();
    }
}
