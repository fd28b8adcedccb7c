/**
 * Finds the protocols, models and transports that are installed on this node. They are fixed in a plain JVM, and can be
 * added or removed at any time in a container.
 *
 * <p>Read {@link org.consort.host.modules.ModuleRegistry} first, then {@link org.consort.host.modules.GroupModules}.
 */
@NullMarked
package org.consort.host.modules;

import org.jspecify.annotations.NullMarked;
