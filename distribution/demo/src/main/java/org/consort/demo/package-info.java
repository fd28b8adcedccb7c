/**
 * The code that runs inside each container of the demo: a text that peer-to-peer control replicates to all members, and
 * the connection to the driver, which sends requests.
 *
 * <p>Read {@link org.consort.demo.DemoMember} first. {@link org.consort.demo.TextState} is written on the group's
 * thread.
 */
@NullMarked
package org.consort.demo;

import org.jspecify.annotations.NullMarked;
