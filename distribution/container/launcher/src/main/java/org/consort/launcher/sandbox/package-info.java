/**
 * {@code consort sandbox}: a group of containers on this machine, to experiment with. Read {@link Sandbox} first. Runs
 * in a separate process, on its main thread.
 */
@org.jspecify.annotations.NullMarked
package org.consort.launcher.sandbox;
