/**
 * Finds the protocols, models and transports that are installed on this node. They are fixed in a plain JVM, and can be
 * added or removed at any time in a container.
 *
 * <p>Read {@link org.consort.host.kernel.modules.ModuleRegistry} first, then
 * {@link org.consort.host.kernel.modules.GroupModules}.
 */
@NullMarked
package org.consort.host.kernel.modules;

import org.jspecify.annotations.NullMarked;
