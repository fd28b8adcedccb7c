/**
 * Access to a node from outside its process: the files of its home, and its HTTP API. Read {@link ApiClient} first. Each call runs on its caller's
 * thread. The start of a container does not use this package.
 */
@org.jspecify.annotations.NullMarked
package org.consort.launcher.client;
