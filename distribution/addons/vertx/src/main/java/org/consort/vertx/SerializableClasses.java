package org.consort.vertx;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.ObjectInputStream;
import java.io.ObjectOutputStream;
import java.io.ObjectStreamClass;
import java.util.List;
import java.util.Set;

/**
 * Java serialization of the allowed classes only. Reading an object runs code of each class that its bytes name, so
 * whoever can write a map could otherwise run code on all nodes. A write is checked too, so that it fails instead of a
 * later read. Methods throw {@link IllegalArgumentException}.
 *
 * @param allowed classes and packages, each with everything that it contains
 */
record SerializableClasses(List<String> allowed) {

    /** Allowed without their subpackages. */
    private static final Set<String> JDK_PACKAGES = Set.of("java.lang", "java.math", "java.time", "java.util");

    SerializableClasses {
        for (String name : allowed) {
            if (!name.matches("\\p{javaJavaIdentifierPart}+(\\.\\p{javaJavaIdentifierPart}+)*")) {
                throw ClusterSettings.invalid(
                        ClusterSettings.SERIALIZABLE, "'" + name + "' is not a class or package such as com.example");
            }
        }
    }

    byte[] write(Object value) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        try (ObjectOutputStream out = new ObjectOutputStream(bytes) {
            @Override
            protected void annotateClass(Class<?> type) {
                check(type);
            }

            @Override
            protected void annotateProxyClass(Class<?> type) {
                throw noProxy();
            }
        }) {
            out.writeObject(value);
        } catch (IOException e) {
            throw new IllegalArgumentException(
                    "can't serialize " + value.getClass().getName() + ": " + e, e);
        }
        return bytes.toByteArray();
    }

    Object read(byte[] bytes, ClassLoader loader) {
        try (ObjectInputStream in = new ObjectInputStream(new ByteArrayInputStream(bytes)) {
            @Override
            protected Class<?> resolveClass(ObjectStreamClass description) throws ClassNotFoundException {
                Class<?> type = Class.forName(description.getName(), false, loader);
                check(type);
                return type;
            }

            @Override
            protected Class<?> resolveProxyClass(String[] interfaces) {
                throw noProxy();
            }
        }) {
            return in.readObject();
        } catch (IOException | ClassNotFoundException e) {
            throw new IllegalArgumentException("can't deserialize an object: " + e, e);
        }
    }

    /** An array runs no code, and its elements are checked by their own classes. */
    private void check(Class<?> type) {
        String name = type.getName();
        if (!type.isArray()
                && !JDK_PACKAGES.contains(type.getPackageName())
                && allowed.stream()
                        .noneMatch(each ->
                                name.equals(each) || name.startsWith(each + ".") || name.startsWith(each + "$"))) {
            throw new IllegalArgumentException("Java serialization of " + name + " is not allowed: add the class or its"
                    + " package to the property " + ClusterSettings.SERIALIZABLE + " on all nodes");
        }
    }

    private static IllegalArgumentException noProxy() {
        return new IllegalArgumentException("Java serialization of a dynamic proxy is not allowed");
    }
}
