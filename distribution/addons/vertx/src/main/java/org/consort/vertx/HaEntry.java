package org.consort.vertx;

import io.vertx.core.DeploymentOptions;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** A node's entry in Vert.x's map for high availability. The format is that of Vert.x's {@code HAManager}. */
record HaEntry(JsonObject json, Set<String> deploymentIds) {

    static final HaEntry EMPTY = new HaEntry(JsonObject.of("verticles", JsonArray.of()), Set.of());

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
        JsonObject json = new JsonObject(text);
        return new HaEntry(json, verticlesOf(json).stream().map(Listing::id).collect(Collectors.toSet()));
    }

    List<Listing> verticles() {
        return verticlesOf(json);
    }

    private static List<Listing> verticlesOf(JsonObject json) {
        return json.getJsonArray("verticles").stream()
                .map(verticle -> new Listing((JsonObject) verticle))
                .toList();
    }

    boolean lists(String deploymentId) {
        return deploymentIds.contains(deploymentId);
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
