package org.consort.vertx;

import io.vertx.core.DeploymentOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;

/** A node's entry in Vert.x's map for high availability. The format is that of Vert.x's {@code HAManager}. */
record HaEntry(JsonObject json) {

    static final HaEntry EMPTY = new HaEntry(JsonObject.of("verticles", JsonArray.of()));

    /** One verticle of an entry. */
    record Listing(JsonObject json) {

        String id() {
            return json.getString("dep_id");
        }

        String name() {
            return json.getString("verticle_name");
        }

        DeploymentOptions options() {
            return new DeploymentOptions(json.getJsonObject("options").copy());
        }

        boolean isCopyOf(Listing other) {
            return name().equals(other.name())
                    && options().toJson().equals(other.options().toJson());
        }
    }

    static HaEntry of(String text) {
        return new HaEntry(new JsonObject(text));
    }

    List<Listing> verticles() {
        return json.getJsonArray("verticles").stream()
                .map(verticle -> new Listing((JsonObject) verticle))
                .toList();
    }

    boolean lists(String deploymentId) {
        return json.getJsonArray("verticles").stream()
                .anyMatch(verticle -> new Listing((JsonObject) verticle).id().equals(deploymentId));
    }

    /** Returns the verticles that another entry does not list. */
    List<Listing> beyond(HaEntry other) {
        return verticles().stream()
                .filter(verticle -> !other.lists(verticle.id()))
                .toList();
    }

    /** Returns the text of this entry with other verticles. */
    String with(List<Listing> verticles) {
        return json.copy()
                .put(
                        "verticles",
                        new JsonArray(verticles.stream().map(Listing::json).toList()))
                .encode();
    }
}
