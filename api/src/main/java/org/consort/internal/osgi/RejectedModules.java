package org.consort.internal.osgi;

import org.osgi.framework.ServiceReference;

/** The service through which the node tells which models, protocols and transports have failed. */
public interface RejectedModules extends ProblemSource {

    /** Returns true if the module has failed in every group of this node, so that it runs nowhere. */
    boolean isRejected(ServiceReference<?> module);
}
