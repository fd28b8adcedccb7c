/**
 * The commands of {@code bin/consort}. Read {@link Main} first. Each runs in a process of its own, on the main thread.
 */
@org.jspecify.annotations.NullMarked
package org.consort.launcher.cli;
