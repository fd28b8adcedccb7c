package org.consort.vertx;

import java.util.List;
import org.consort.Group;
import org.consort.RejectedException;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.KeyRange;
import org.consort.objects.Codec;

/**
 * Reads the keys of a {@link org.consort.objects.DistributedMap} in this node's replica. Unlike the map, it can read a
 * range, and never waits. No key may begin with a zero byte, which the map would escape.
 */
record ReplicaKeys<K>(Group group, String map, Codec<K> codec) {

    /**
     * Returns the keys in the order of their bytes.
     *
     * @throws org.consort.NotExecutedException if this node has no replica at the moment
     */
    List<K> in(KeyRange range) {
        try (DatabaseSnapshot snapshot = group.nonBlocking().get(Database.class).snapshot()) {
            return snapshot.scan("map." + map, range, Integer.MAX_VALUE).stream()
                    .map(row -> codec.decode(row.key().bytes()))
                    .toList();
        } catch (RejectedException e) {
            if (e.errorCode() != DatabaseError.NO_SUCH_TABLE) {
                throw e;
            }
            return List.of();
        }
    }
}
