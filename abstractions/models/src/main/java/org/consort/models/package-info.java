/**
 * Code that all models share. It is not a supported API (ADR 59).
 *
 * <p>Read {@link org.consort.models.ModelStateMachine} first.
 */
@NullMarked
package org.consort.models;

import org.jspecify.annotations.NullMarked;
