package org.consort.internal.osgi;

import org.consort.Group;

/**
 * The OSGi service through which Consort's own components find a group as soon as the node starts to join it. It has
 * the same properties as the {@link Group} service. The {@code Group} service is unsuitable for this purpose, because
 * it is registered only after the join, and an application's component can delay its service events.
 *
 * <p>The events of this service are delivered on the thread that applies the configuration. A service listener must
 * therefore neither block nor run application code.
 *
 * @param group the {@linkplain Group#nonBlocking non-blocking view}, so that servers refuse requests instead of holding
 *     a thread for each
 */
public record OpenGroup(Group group) {}
