package org.consort.deployer;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** Builds the jar of a bundle. */
final class TestJar {

    private static final String CODE = Scripted.class.getName().replace('.', '/') + ".class";

    final String id;
    private final Map<String, String> headers = new TreeMap<>();
    private final Map<String, byte[]> entries = new TreeMap<>();

    private TestJar(String name, int version) {
        id = "test:" + name + ":" + version;
        headers.putAll(Map.of(
                "Manifest-Version",
                "1.0",
                "Bundle-ManifestVersion",
                "2",
                "Bundle-SymbolicName",
                name,
                "Bundle-Version",
                version + ".0.0"));
    }

    /** Returns a bundle without code. */
    static TestJar library(String name, int version) {
        return new TestJar(name, version);
    }

    /** Returns a bundle whose activator runs the test's script. */
    static TestJar bundle(String name, int version) {
        return library(name, version).withCode().header("Bundle-Activator", Scripted.class.getName());
    }

    /** Returns a bundle with an immediate component. The given XML is inserted into the component's description. */
    static TestJar component(String name, String xml) {
        return library(name, 1).withCode().header("Service-Component", "c.xml").entry("c.xml", """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.4.0" name="%s" immediate="true">
                <implementation class="%s"/>%s</scr:component>""".formatted(
                        name, Scripted.class.getName(), xml));
    }

    TestJar header(String name, String value) {
        headers.put(name, value);
        return this;
    }

    TestJar exports(String clause) {
        return header("Export-Package", clause);
    }

    TestJar imports(String clause) {
        headers.merge("Import-Package", clause, (one, other) -> one + "," + other);
        return this;
    }

    TestJar entry(String name, String text) {
        entries.put(name, text.getBytes(StandardCharsets.UTF_8));
        return this;
    }

    private TestJar withCode() {
        try (InputStream in = Scripted.class.getResourceAsStream("/" + CODE)) {
            entries.put(CODE, in.readAllBytes());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return imports("org.osgi.framework,org.apache.felix.hc.api");
    }

    /** Returns the jar. Its bytes are the same in every invocation. */
    byte[] bytes() {
        StringBuilder manifest = new StringBuilder();
        headers.forEach((name, value) -> manifest.append(name + ": " + value + "\n"));
        Map<String, byte[]> all = new LinkedHashMap<>();
        all.put(JarFile.MANIFEST_NAME, manifest.toString().getBytes(StandardCharsets.UTF_8));
        all.putAll(entries);
        return zip(all);
    }

    static byte[] zip(Map<String, byte[]> files) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(bytes)) {
            for (Map.Entry<String, byte[]> file : files.entrySet()) {
                ZipEntry entry = new ZipEntry(file.getKey());
                entry.setTime(0);
                out.putNextEntry(entry);
                out.write(file.getValue());
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }
}
