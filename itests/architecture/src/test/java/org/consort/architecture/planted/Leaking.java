package org.consort.architecture.planted;

import java.util.List;
import org.consort.Provisional;

/** A stable interface with a method that mentions a provisional type. */
public interface Leaking {

    @Provisional
    interface Draft {}

    List<Draft> drafts();

    @Provisional
    Draft latest();
}
