/**
 * Starts a container in its home folder, and sends commands to a running one.
 *
 * <p>Read {@link org.consort.launcher.Main} first. Everything runs on the main thread except the shutdown hook that stops
 * the container.
 */
@NullMarked
package org.consort.launcher;

import org.jspecify.annotations.NullMarked;
