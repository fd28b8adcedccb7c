/**
 * Commands for a running node, on this or another machine: {@code consort group members --at HOST:PORT}. {@link CommandCatalogue} describes them as
 * data, and one client turns each into a request to the HTTP API. Read {@link RemoteCommand} first. Runs in a separate process, on its main thread.
 */
@org.jspecify.annotations.NullMarked
package org.consort.launcher.remote;
