/**
 * Access to a node from outside: its home, its process, its admin socket and its HTTP API. Each call runs on its
 * caller's thread.
 */
@org.jspecify.annotations.NullMarked
package org.consort.launcher.client;
