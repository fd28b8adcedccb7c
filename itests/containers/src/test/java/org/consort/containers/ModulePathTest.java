package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.File;
import java.io.IOException;
import java.lang.module.Configuration;
import java.lang.module.ModuleFinder;
import java.lang.module.ResolvedModule;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.jar.JarFile;
import java.util.spi.ToolProvider;
import java.util.stream.Stream;
import org.consort.processes.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the jars of a plain (non-OSGi) application work as named Java modules. */
class ModulePathTest {

    private static List<Path> jars() throws IOException {
        try (Stream<Path> files = Files.walk(ConsortScript.distribution())) {
            return files.filter(
                            file -> file.toString()
                                    .matches(
                                            ".*/(bundles/[34]/consort-(?!deployer|node)|lib/(netty|slf4j|aeron|agrona))[^/]*jar"))
                    .toList();
        }
    }

    /**
     * Returns the jars of a plain application, plus the etcd server, the libraries embedded in its bundle, and the test
     * libraries.
     */
    private static List<Path> allJars(Path folder) throws IOException {
        List<Path> all = new ArrayList<>(jars());
        if (ConsortScript.hasAddons()) {
            all.add(Jars.of("consort-etcd"));
            try (var bundle = FileSystems.newFileSystem(Jars.of("consort-etcd"));
                    Stream<Path> libraries = Files.list(bundle.getPath("lib"))) {
                for (Path library : libraries.toList()) {
                    all.add(Files.copy(
                            library, folder.resolve(library.getFileName().toString())));
                }
            }
        }
        Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .filter(
                        jar -> jar.matches(
                                ".*/(consort-(junit|testkit)|junit-(jupiter-(api|params)|platform-commons)|opentest4j|apiguardian)[^/]*jar"))
                .forEach(jar -> all.add(Path.of(jar)));
        return all;
    }

    /** If the jars lost their permissions, only the user who built the distribution could run it. */
    @Test
    void adding_the_module_descriptor_keeps_the_file_permissions_of_a_jar() throws IOException {
        var plain = Files.getPosixFilePermissions(ConsortScript.distribution().resolve("lib/consort-launcher.jar"));
        for (Path jar : jars()) {
            if (jar.getFileName().toString().startsWith("consort-")) {
                assertEquals(plain, Files.getPosixFilePermissions(jar), jar.toString());
            }
        }
    }

    /**
     * The compiler does not check the module descriptors, so this test compares them with the imported packages that
     * bnd computes from the classes.
     */
    @Test
    void each_module_can_read_the_packages_that_it_uses(@TempDir Path folder) throws IOException {
        List<Path> jars = allJars(folder);
        Configuration all = Configuration.empty()
                .resolveAndBind(
                        ModuleFinder.of(jars.toArray(Path[]::new)),
                        ModuleFinder.ofSystem(),
                        ModuleFinder.of(jars.toArray(Path[]::new)).findAll().stream()
                                .map(module -> module.descriptor().name())
                                .filter(name -> name.startsWith("org.consort"))
                                .toList());
        List<ResolvedModule> ours = all.modules().stream()
                .filter(each -> each.name().startsWith("org.consort"))
                .toList();
        assertEquals(
                jars.stream()
                        .filter(jar -> jar.getFileName().toString().startsWith("consort-"))
                        .count(),
                ours.size());
        for (ResolvedModule module : ours) {
            assertFalse(module.reference().descriptor().isAutomatic(), module.name());
            Set<String> readable = new HashSet<>(module.reference().descriptor().packages());
            module.reads().stream().map(other -> other.reference().descriptor()).forEach(other -> {
                other.exports().forEach(exported -> readable.add(exported.source()));
                readable.addAll(other.isAutomatic() ? other.packages() : Set.of());
            });
            try (JarFile jar =
                    new JarFile(new File(module.reference().location().orElseThrow()))) {
                String imports = jar.getManifest().getMainAttributes().getValue("Import-Package");
                for (String used : imports.replaceAll("\"[^\"]*\"", "")
                        .replaceAll(";[^,]*", "")
                        .split(",", -1)) {
                    assertTrue(
                            used.startsWith("org.osgi.") || readable.contains(used),
                            module.name() + " can't read " + used);
                }
            }
        }
    }

    @Test
    @Tag("full")
    @NeedsAddons
    void modular_application_runs_without_extra_jvm_flags(@TempDir Path folder) throws Exception {
        Path descriptor = Files.writeString(
                folder.resolve("module-info.java"),
                "module shop { requires org.consort.objects; requires org.consort.etcd; opens shop; }");
        Path source = Files.writeString(folder.resolve("Shop.java"), """
                package shop;
                import org.consort.*;
                public class Shop {
                    record Item(int count) {}
                    public static void main(String[] args) throws Exception {
                        try (Node node = Node.start(NodeSettings.named("a").with("tcp", "port", "0"))) {
                            Group group = node.join(GroupSettings.named("shop").protocol("quorum").with("quorum.storage", "durable"));
                            var stock = org.consort.objects.DistributedMap.of(group, "stock", String.class, Item.class);
                            stock.put("chairs", new Item(12));
                            System.out.println(stock.get("chairs"));
                            try (var etcd = org.consort.etcd.EtcdServer.start(group, java.util.Map.of("port", "0"))) {
                                var put = java.net.URI.create(etcd.url() + "/v3/kv/put").toURL().openConnection();
                                put.setDoOutput(true);
                                put.getOutputStream().write("{'key': 'YQ=='}".replace('\\'', '"').getBytes());
                                put.getInputStream().transferTo(System.out);
                            }
                        }
                    }
                }
                """);
        String path = String.join(
                File.pathSeparator, allJars(folder).stream().map(Path::toString).toList());
        String classes = folder.resolve("classes").toString();
        assertEquals(
                0,
                ToolProvider.findFirst("javac")
                        .orElseThrow()
                        .run(
                                System.out,
                                System.err,
                                "-proc:none",
                                "-p",
                                path,
                                "-d",
                                classes,
                                descriptor.toString(),
                                source.toString()));
        Program.jdk(
                        "java",
                        "-Dconsort.data=" + folder,
                        "-p",
                        path + File.pathSeparator + classes,
                        "-m",
                        "shop/shop.Shop")
                .run()
                .expect(0)
                .prints("Item[count=12]")
                .prints("revision");
    }
}
