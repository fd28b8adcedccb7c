package org.consort.standby;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;

/**
 * Installs signal handlers. Java has no standard API for that, so this class uses {@code sun.misc.Signal} (JEP 260),
 * through reflection because the compiler warns about every direct use.
 */
final class Signals {

    private Signals() {}

    /**
     * Runs the handler on another thread whenever this process receives the signal, unless the process was started with
     * the signal ignored.
     */
    static void handle(String name, Runnable handler) {
        try {
            Class<?> signal = Class.forName("sun.misc.Signal");
            Class<?> handlerType = Class.forName("sun.misc.SignalHandler");
            MethodHandle run = MethodHandles.publicLookup()
                    .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                    .bindTo(handler);
            signal.getMethod("handle", signal, handlerType)
                    .invoke(
                            null,
                            signal.getConstructor(String.class).newInstance(name),
                            MethodHandleProxies.asInterfaceInstance(
                                    handlerType, MethodHandles.dropArguments(run, 0, signal)));
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(
                    "cannot handle SIG" + name + ": use a Java with the module jdk.unsupported, and without -Xrs", e);
        }
    }
}
