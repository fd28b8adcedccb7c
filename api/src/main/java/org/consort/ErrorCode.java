package org.consort;

/**
 * The reason why a model rejected a request. Each model has an enum of its reasons. A rejected request has had no
 * effect at all.
 */
public interface ErrorCode {

    /** The name of the enum constant. It does not change in later versions. */
    String name();
}
