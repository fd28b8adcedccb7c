package org.consort.spring.boot;

import org.consort.objects.Grant;

/**
 * Published when this instance becomes or stops being the leader of an election that a {@link Leader} or
 * {@link IfLeader} annotation names. Listeners run before any annotated method runs in the term, and again after all
 * those methods have returned. If a listener throws, the instance steps down.
 *
 * @param election the name in the annotation
 * @param isLeader true at the start of a term, and false at its end
 * @param grant the term's grant, for fencing
 */
public record LeadershipEvent(String election, boolean isLeader, Grant grant) {}
