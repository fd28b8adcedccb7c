/**
 * Runs the host inside an OSGi container. It creates a node and its groups from configurations, and tracks the modules
 * that are installed and removed at run time.
 *
 * <p>Read {@link org.consort.node.GroupComponent} first. Runs on threads of Declarative Services.
 */
@NullMarked
package org.consort.node;

import org.jspecify.annotations.NullMarked;
