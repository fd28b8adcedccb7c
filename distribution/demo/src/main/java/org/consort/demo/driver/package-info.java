/**
 * The demo's driver: a separate process that starts containers, sends them the lines of a text, kills and pauses some
 * of them, and checks the result.
 *
 * <p>Read {@link org.consort.demo.driver.Scenario} first. Everything runs on the main thread. Other threads read the
 * members' messages and pass them to the main thread through one queue.
 */
@NullMarked
package org.consort.demo.driver;

import org.jspecify.annotations.NullMarked;
