package org.consort.spring.boot;

import org.consort.objects.Grant;

/**
 * This instance has begun or ceased to lead an election that a {@link Leader} or {@link IfLeader} annotation names.
 * Listeners run before and after all of the term's methods. If one throws, the instance steps down.
 *
 * @param election the name in the annotation
 * @param isLeader true at the start of a term, and false at its end
 * @param grant of the term, for fencing
 */
public record LeadershipEvent(String election, boolean isLeader, Grant grant) {}
