/**
 * Code that all models share. Each model includes a copy of this package in its bundle, so the package is not exported (ADR 43).
 *
 * <p>Read {@link org.consort.models.ModelStateMachine} first.
 */
@NullMarked
package org.consort.models;

import org.jspecify.annotations.NullMarked;
