/**
 * The commands, the routes and the health check for features.
 *
 * <p>Read {@link org.consort.features.commands.FeaturesExtension} first.
 */
@NullMarked
package org.consort.features.commands;

import org.jspecify.annotations.NullMarked;
