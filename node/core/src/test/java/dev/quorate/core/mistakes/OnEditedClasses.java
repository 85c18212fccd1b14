package dev.quorate.core.mistakes;

import java.lang.reflect.Method;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.InvocationInterceptor;
import org.junit.jupiter.api.extension.ReflectiveInvocationContext;
import org.junit.platform.commons.support.ReflectionSupport;

/** Redirects a test, with its set-up and clean-up, to a twin: an instance of the same test class as {@link EditedClasses} has loaded it. */
final class OnEditedClasses implements InvocationInterceptor {
    private static final ExtensionContext.Namespace TWINS = ExtensionContext.Namespace.create(OnEditedClasses.class);

    @Override
    public void interceptBeforeEachMethod(
            Invocation<Void> original, ReflectiveInvocationContext<Method> call, ExtensionContext test) {
        redirect(original, call, test);
    }

    @Override
    public void interceptTestMethod(
            Invocation<Void> original, ReflectiveInvocationContext<Method> call, ExtensionContext test) {
        redirect(original, call, test);
    }

    @Override
    public void interceptTestTemplateMethod(
            Invocation<Void> original, ReflectiveInvocationContext<Method> call, ExtensionContext test) {
        redirect(original, call, test);
    }

    @Override
    public void interceptAfterEachMethod(
            Invocation<Void> original, ReflectiveInvocationContext<Method> call, ExtensionContext test) {
        redirect(original, call, test);
    }

    private static void redirect(
            Invocation<Void> original, ReflectiveInvocationContext<Method> call, ExtensionContext test) {
        original.skip();
        Object twin = test.getStore(TWINS)
                .getOrComputeIfAbsent(
                        test.getUniqueId(), id -> ReflectionSupport.newInstance(edited(test.getRequiredTestClass())));
        Method method = call.getExecutable();
        Class<?>[] parameters = Arrays.stream(method.getParameterTypes())
                .map(OnEditedClasses::edited)
                .toArray(Class<?>[]::new);
        ReflectionSupport.invokeMethod(
                ReflectionSupport.findMethod(twin.getClass(), method.getName(), parameters)
                        .orElseThrow(),
                twin,
                edited(call.getArguments()));
    }

    private static Object[] edited(List<Object> arguments) {
        return arguments.stream()
                .map(argument -> argument instanceof Enum<?> constant
                        ? edited(constant.getDeclaringClass()).getEnumConstants()[constant.ordinal()]
                        : argument)
                .toArray();
    }

    private static Class<?> edited(Class<?> type) {
        try {
            return type.isPrimitive() ? type : Class.forName(type.getName(), false, EditedClasses.ofThisModule());
        } catch (ClassNotFoundException missing) {
            throw new AssertionError(missing);
        }
    }
}
