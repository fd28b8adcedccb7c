/**
 * Runs the features of a node's groups in its OSGi framework, and reads features from files and Maven repositories.
 *
 * <p>Read {@link org.consort.deployer.FrameworkRuntime} first. Each group has one thread that executes its tasks in
 * order. That thread never runs the code of a feature; {@link org.consort.deployer.BundleCalls} does, on threads that
 * can be abandoned.
 */
@NullMarked
package org.consort.deployer;

import org.jspecify.annotations.NullMarked;
