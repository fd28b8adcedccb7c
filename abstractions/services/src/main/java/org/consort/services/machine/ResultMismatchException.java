package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.util.Optional;

/** Thrown when an object's result of a call differs from the result that the replicas have agreed on. */
final class ResultMismatchException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    /**
     * Creates the exception for a call.
     *
     * @param result the object's own result, if it is still available
     */
    ResultMismatchException(ServiceOperation call, Optional<ByteBuffer> result) {
        super("the call of " + MethodName.of(call.asCall().request()) + " at log index " + call.index()
                + " has a result on this node that differs from the result that its caller got"
                + result.map(ResultCodec::failure)
                        .filter(failure -> !failure.isEmpty())
                        .map(failure -> " (here: " + failure + ")")
                        .orElse(""));
    }
}
