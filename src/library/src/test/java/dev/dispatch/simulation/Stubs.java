package dev.dispatch.simulation;

import static net.bytebuddy.matcher.ElementMatchers.isDeclaredBy;
import static net.bytebuddy.matcher.ElementMatchers.not;

import java.lang.invoke.MethodHandles;
import java.lang.reflect.InvocationHandler;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import net.bytebuddy.ByteBuddy;
import net.bytebuddy.description.modifier.Visibility;
import net.bytebuddy.dynamic.loading.ClassLoadingStrategy;
import net.bytebuddy.dynamic.scaffold.subclass.ConstructorStrategy;
import net.bytebuddy.implementation.InvocationHandlerAdapter;
import org.objenesis.ObjenesisHelper;

/**
 * Stubs of classes that cost no more than a proxy. Mockito walks the stack in each call, which takes most of the time
 * of a simulation.
 */
final class Stubs {
    private static final Map<Class<?>, Class<?>> SUBCLASSES = new ConcurrentHashMap<>();

    private Stubs() {}

    /** {@code methods} are functions of the arguments, by name. */
    static <T> T of(Class<T> type, Map<String, Function<Object[], ?>> methods) {
        Object stub = ObjenesisHelper.newInstance(SUBCLASSES.computeIfAbsent(type, Stubs::subclass));
        InvocationHandler handler =
                (self, method, arguments) -> Objects.requireNonNull(methods.get(method.getName()), method::toString)
                        .apply(arguments);
        try {
            stub.getClass().getField("handler").set(stub, handler);
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException(e);
        }
        return type.cast(stub);
    }

    private static Class<?> subclass(Class<?> type) {
        try {
            var lookup = MethodHandles.privateLookupIn(type, MethodHandles.lookup());
            return new ByteBuddy()
                    .subclass(type, ConstructorStrategy.Default.NO_CONSTRUCTORS)
                    .defineField("handler", InvocationHandler.class, Visibility.PUBLIC)
                    .method(not(isDeclaredBy(Object.class)))
                    .intercept(InvocationHandlerAdapter.toField("handler"))
                    .make()
                    .load(type.getClassLoader(), ClassLoadingStrategy.UsingLookup.of(lookup))
                    .getLoaded();
        } catch (IllegalAccessException e) {
            throw new IllegalStateException(e);
        }
    }
}
