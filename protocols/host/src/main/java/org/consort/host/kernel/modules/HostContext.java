package org.consort.host.kernel.modules;

import org.consort.spi.protocol.BypassContext;
import org.consort.spi.protocol.DurableContext;
import org.consort.spi.protocol.EngineContext;
import org.consort.spi.protocol.VotingContext;

/** The context that the host gives to each protocol. It implements all optional interfaces. */
public interface HostContext extends DurableContext, VotingContext, BypassContext, EngineContext {}
