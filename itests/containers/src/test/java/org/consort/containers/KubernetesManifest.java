package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;

/** The distribution's Kubernetes manifest, parsed into maps and lists. */
final class KubernetesManifest {

    private final List<Object> objects = new ArrayList<>();

    KubernetesManifest() throws IOException {
        Yaml yaml = new Yaml(new SafeConstructor(new LoaderOptions()));
        yaml.loadAll(Files.readString(ConsortScript.distribution().resolve("deployment/kubernetes/consort.yaml")))
                .forEach(objects::add);
    }

    /**
     * Returns the value at a path inside a Kubernetes object. The object is given as {@code KIND/NAME}, or as a kind
     * alone if its name is 'consort'. Numbers in the path are list indexes.
     */
    Object get(String kind, Object... path) {
        String wanted = kind.contains("/") ? kind : kind + "/consort";
        List<Object> found = objects.stream()
                .filter(each -> each instanceof Map<?, ?> object
                        && wanted.equals(object.get("kind") + "/" + ((Map<?, ?>) object.get("metadata")).get("name")))
                .toList();
        assertEquals(1, found.size(), kind);
        Object at = found.get(0);
        for (Object step : path) {
            at = step instanceof Integer place ? ((List<?>) at).get(place) : ((Map<?, ?>) at).get(step);
        }
        return at;
    }

    /** Returns the value at a path inside the container specification of the pods. */
    Object container(Object... path) {
        List<Object> whole = new ArrayList<>(List.of("spec", "template", "spec", "containers", 0));
        whole.addAll(List.of(path));
        return get("StatefulSet", whole.toArray());
    }

    /** Returns the number of the container port with this name. */
    int port(String name) {
        return ((List<?>) container("ports"))
                .stream()
                        .map(each -> (Map<?, ?>) each)
                        .filter(each -> name.equals(each.get("name")))
                        .map(each -> (Integer) each.get("containerPort"))
                        .findFirst()
                        .orElseThrow();
    }
}
