package org.consort.equilibrium;

import java.util.Optional;
import org.consort.Provisional;

/**
 * A description of one agreement of the group, as seen by this member.
 *
 * @param name its name
 * @param index index of the entry that opened it
 * @param kind how its members converge
 * @param status its status at this member; empty if nothing was proposed
 * @param frozen the value that was frozen last; empty if there is none
 * @param detail a message for operators that explains why this member's value can't move towards the other values;
 *     empty if there is no such problem
 */
@Provisional
public record AgreementInfo(
        String name,
        long index,
        AgreementKind<?> kind,
        Optional<? extends AgreementStatus<?>> status,
        Optional<? extends FrozenValue<?>> frozen,
        String detail) {}
