/**
 * Starts a container in its home folder, and backs up and restores its data.
 *
 * <p>Read {@link org.consort.launcher.Container} first. Everything runs on the main thread except the shutdown hook
 * that stops the container.
 */
@NullMarked
package org.consort.launcher;

import org.jspecify.annotations.NullMarked;
