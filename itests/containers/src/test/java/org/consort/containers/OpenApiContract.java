package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.dataformat.yaml.YAMLMapper;
import com.networknt.schema.JsonSchemaFactory;
import com.networknt.schema.SpecVersion;
import com.networknt.schema.ValidationMessage;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Iterator;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/** Validates HTTP responses against the OpenAPI document. */
final class OpenApiContract {

    private final JsonNode document;

    OpenApiContract(Path file) throws IOException {
        document = new YAMLMapper().readTree(file.toFile());
    }

    /** Fails unless a response matches the document. */
    JsonNode check(Curl request, int status, String answer) throws IOException {
        JsonNode responses = operation(request).get("responses");
        JsonNode response = responses.has("" + status) ? responses.get("" + status) : responses.get("default");
        JsonNode content = follow(response).get("content");
        Map.Entry<String, JsonNode> first = content.properties().iterator().next();
        ObjectNode schema = new ObjectMapper().createObjectNode();
        schema.setAll((ObjectNode) first.getValue().get("schema"));
        schema.set("components", document.get("components"));
        JsonNode read = new ObjectMapper().readTree(answer);
        Set<ValidationMessage> wrong = JsonSchemaFactory.getInstance(SpecVersion.VersionFlag.V202012)
                .getSchema(schema)
                .validate(read);
        assertEquals(Set.of(), wrong, request + " was answered with " + status + " " + answer);
        return read;
    }

    private JsonNode operation(Curl request) {
        String path = request.address().replaceFirst("http://[^/]*", "").replaceFirst("\\?.*", "");
        for (Iterator<Map.Entry<String, JsonNode>> all = document.get("paths").fields(); all.hasNext(); ) {
            Map.Entry<String, JsonNode> each = all.next();
            JsonNode operation = each.getValue().get(request.method().toLowerCase(Locale.ROOT));
            if (operation != null && path.matches(each.getKey().replaceAll("\\{\\w+}", "[^/]+"))) {
                return operation;
            }
        }
        throw new AssertionError("the document knows no " + request);
    }

    private JsonNode follow(JsonNode node) {
        return node.has("$ref") ? document.at(node.get("$ref").asText().substring(1)) : node;
    }
}
