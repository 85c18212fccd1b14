package dev.quorate.cli.program;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandleProxies;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.util.EnumMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Catches the signals of this process until it is closed. The only way to do so is {@code sun.misc.Signal}, which the module jdk.unsupported exports for this
 * purpose. It is called by reflection, because the compiler warns of each direct use.
 */
final class SignalHandlers implements AutoCloseable {
    private final Class<?> signalType;
    private final Class<?> handlerType;
    private final Method handle;
    private final Map<Signal, Object> previous = new EnumMap<>(Signal.class);

    /** @param receiver is called on a new thread for each signal */
    SignalHandlers(Consumer<Signal> receiver) {
        try {
            signalType = Class.forName("sun.misc.Signal");
            handlerType = Class.forName("sun.misc.SignalHandler");
            handle = signalType.getMethod("handle", signalType, handlerType);
            Object ignored = handlerType.getField("SIG_IGN").get(null);
            for (Signal signal : Signal.values()) {
                Object before = set(signal, handler(() -> receiver.accept(signal)));
                previous.put(signal, before);
                if (ignored.equals(before)) {
                    // As under nohup. The command inherits an ignored signal only if kvctl has no handler for it.
                    set(signal, ignored);
                }
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException(
                    "this JVM cannot catch signals: it needs the module jdk.unsupported, and no option -Xrs", failure);
        }
    }

    private Object handler(Runnable action) throws ReflectiveOperationException {
        MethodHandle run = MethodHandles.publicLookup()
                .findVirtual(Runnable.class, "run", MethodType.methodType(void.class))
                .bindTo(action);
        return MethodHandleProxies.asInterfaceInstance(handlerType, MethodHandles.dropArguments(run, 0, signalType));
    }

    private Object set(Signal signal, Object handler) throws ReflectiveOperationException {
        return handle.invoke(null, signalType.getConstructor(String.class).newInstance(signal.name()), handler);
    }

    @Override
    public void close() {
        try {
            for (Map.Entry<Signal, Object> entry : previous.entrySet()) {
                set(entry.getKey(), entry.getValue());
            }
        } catch (ReflectiveOperationException failure) {
            throw new IllegalStateException("cannot restore the handlers of signals", failure);
        }
    }
}
