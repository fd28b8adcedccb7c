/**
 * The programs that the guides of the models show. {@code consort example NAME} runs one in three processes.
 *
 * <p>Read {@link org.consort.demo.examples.Example} first. Each program has a thread of its own, so it may block.
 */
@NullMarked
package org.consort.demo.examples;

import org.jspecify.annotations.NullMarked;
