package org.consort;

/**
 * The reason why a model rejected a request. Each model has an enum of its reasons. A rejected request has had no
 * effect at all.
 */
public interface ErrorCode {

    /** Returns the name of the enum constant. The name does not change in later versions. */
    String name();
}
