package dev.dispatch.engine.state.exact;

import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodType;
import java.lang.reflect.Constructor;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.introspect.AnnotatedConstructor;

/**
 * Calls the constructor of a record, or any other with arguments, by a prepared method handle. Jackson adapts its
 * handle for each call, which takes a quarter of the time to read a small state.
 *
 * <p>It must be registered before all modules, so that Jackson asks it last. Kotlin's module refuses custom
 * instantiators.
 */
final class FastConstructors extends ValueInstantiators.Base {

    @Override
    public ValueInstantiator modifyValueInstantiator(
            DeserializationConfig config, BeanDescription.Supplier bean, ValueInstantiator standard) {
        // A subclass has its own way to create values, such as that of Kotlin's module
        return standard.getClass() == StdValueInstantiator.class
                        && standard.getWithArgsCreator() instanceof AnnotatedConstructor creator
                        && creator.getAnnotated().canAccess(null)
                ? new Instantiator((StdValueInstantiator) standard, handleOf(creator.getAnnotated()))
                : standard;
    }

    private static MethodHandle handleOf(Constructor<?> constructor) {
        try {
            return MethodHandles.lookup()
                    .unreflectConstructor(constructor)
                    .asFixedArity()
                    .asSpreader(Object[].class, constructor.getParameterCount())
                    .asType(MethodType.methodType(Object.class, Object[].class));
        } catch (IllegalAccessException e) {
            throw new IllegalStateException("Cannot call " + constructor, e);
        }
    }

    private static final class Instantiator extends StdValueInstantiator {
        private final MethodHandle constructor;

        Instantiator(StdValueInstantiator standard, MethodHandle constructor) {
            super(standard);
            this.constructor = constructor;
        }

        @Override
        public Object createFromObjectWith(DeserializationContext context, Object[] arguments) {
            try {
                return (Object) constructor.invokeExact(arguments);
            } catch (Error e) {
                throw e;
            } catch (Throwable e) {
                return context.handleInstantiationProblem(getValueClass(), arguments, rewrapCtorProblem(context, e));
            }
        }
    }
}
