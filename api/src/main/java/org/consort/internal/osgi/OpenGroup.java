package org.consort.internal.osgi;

import org.consort.Group;

/**
 * The service through which Consort's own components find a group, from the moment that the node tries to join it. It
 * has the properties of the {@link Group} service. That service appears only after the join, and an application's
 * component can delay its events.
 *
 * <p>The events of this service come on the thread that applies the configuration. So a listener must neither wait, nor
 * run an application's code.
 */
public record OpenGroup(Group group) {}
