package org.consort.equilibrium;

import java.util.Optional;
import org.consort.Provisional;

/**
 * One agreement of the group.
 *
 * @param name its name
 * @param index index of the entry that opened it
 * @param kind how its members converge
 * @param status its status at this member; empty if nothing was proposed
 * @param frozen the value that was frozen last; empty if there is none
 * @param detail why this member's value does not move, as a message for operators; empty if it does
 */
@Provisional
public record AgreementInfo(
        String name,
        long index,
        AgreementKind<?> kind,
        Optional<? extends AgreementStatus<?>> status,
        Optional<? extends FrozenValue<?>> frozen,
        String detail) {}
