package org.consort.models;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PendingCallersTest {

    private static View view(long timeline, View.Policy policy, int size) {
        List<Member> members = IntStream.range(0, size)
                .mapToObj(i -> new Member(i, new MemberId("m" + i, 1), Map.of(), Map.of()))
                .toList();
        return new View(timeline, 1, 1, policy, List.of(), size, members);
    }

    @ParameterizedTest
    @CsvSource({
        "MAJORITY, 1, 2, false",
        "MAJORITY, 2, 1, true",
        "LAST_SURVIVOR, 1, 4, false",
        "LAST_SURVIVOR, 1, 2, true"
    })
    void rejected_request_has_an_unknown_outcome_only_if_the_group_may_have_split_since_its_submission(
            View.Policy policy, long nextTimeline, int nextSize, boolean isUnknown) {
        PendingCallers<String> callers = new PendingCallers<>();
        Outcome.NotExecuted<String> refusal = new Outcome.NotExecuted<>(Outcome.Reason.BUSY, "too many");
        callers.viewChanged(view(1, policy, 3));
        long before = callers.add("before");
        callers.viewChanged(view(nextTimeline, policy, nextSize));
        long after = callers.add("after");

        assertEquals(isUnknown, callers.refused(before, refusal) instanceof Outcome.Unknown);
        assertEquals(refusal, callers.refused(after, refusal));
    }
}
