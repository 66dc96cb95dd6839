package dev.dispatch.center.replay;

import dev.dispatch.grid.roster.SortKeys;
import java.lang.invoke.MethodHandle;
import java.lang.invoke.MethodHandles;
import java.lang.invoke.MethodHandles.Lookup;
import java.lang.invoke.MethodType;
import java.lang.reflect.RecordComponent;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.ToLongFunction;

/**
 * The state of a kind of workers: a record of {@code int}s and enums, which rosters keep as a row of an array. Must be a constant: the JIT
 * compiler then inlines its method handles, and a turn needs neither reflection nor boxing.
 *
 * @param width the number of components
 * @param sortKeys the components and what derives from them
 */
public record StateType<S extends Record>(
        Class<S> type, int width, SortKeys<S> sortKeys, MethodHandle reader, MethodHandle writer) {
    private static final MethodType READ = MethodType.methodType(Record.class, int[].class);
    private static final MethodType WRITE = MethodType.methodType(int[].class, Record.class);

    /**
     * Describes a record.
     *
     * @param lookup of a class that may call its constructor
     * @param derived numbers that follow from the components, by name
     */
    public static <S extends Record> StateType<S> of(
            Lookup lookup, Class<S> type, Map<String, ToLongFunction<S>> derived) {
        RecordComponent[] components = type.getRecordComponents();
        int width = components.length;
        Class<?>[] types =
                Arrays.stream(components).map(RecordComponent::getType).toArray(Class<?>[]::new);
        Map<String, ToLongFunction<S>> numbers = new LinkedHashMap<>();
        try {
            MethodHandle reader = lookup.findConstructor(type, MethodType.methodType(void.class, types));
            MethodHandle writer = MethodHandles.identity(int[].class).asCollector(int[].class, width);
            for (int place = 0; place < width; place++) {
                MethodHandle number = lookup.unreflect(components[place].getAccessor());
                if (types[place].isEnum()) {
                    Object[] constants = types[place].getEnumConstants();
                    MethodHandle constant = MethodHandles.arrayElementGetter(constants.getClass());
                    MethodHandle ordinal = lookup.findVirtual(Enum.class, "ordinal", MethodType.methodType(int.class));
                    reader = MethodHandles.filterArguments(reader, place, constant.bindTo(constants));
                    number = MethodHandles.filterReturnValue(
                            number, ordinal.asType(MethodType.methodType(int.class, types[place])));
                } else if (types[place] != int.class) {
                    throw new IllegalArgumentException(type + " must have only ints and enums");
                }
                writer = MethodHandles.filterArguments(writer, place, number);
                numbers.put(components[place].getName(), number(number));
            }
            numbers.putAll(derived);
            // Each accessor gets the same record
            writer = MethodHandles.permuteArguments(writer, MethodType.methodType(int[].class, type), new int[width]);
            return new StateType<>(
                    type,
                    width,
                    new SortKeys<>(type, Collections.unmodifiableMap(numbers)),
                    reader.asSpreader(int[].class, width).asType(READ),
                    writer.asType(WRITE));
        } catch (IllegalAccessException | NoSuchMethodException e) {
            throw new IllegalArgumentException(type + " is not accessible", e);
        }
    }

    private static <S extends Record> ToLongFunction<S> number(MethodHandle accessor) {
        MethodHandle number = accessor.asType(MethodType.methodType(long.class, Record.class));
        return state -> {
            try {
                return (long) number.invokeExact((Record) state);
            } catch (Throwable e) {
                throw failure(e);
            }
        };
    }

    /** Reads the state that begins at an index. */
    @SuppressWarnings("unchecked") // the constructor of S
    S read(int[] rows, int at) {
        int[] row = new int[width]; // the JIT compiler removes it, unlike that of Arrays.copyOfRange
        System.arraycopy(rows, at, row, 0, width);
        try {
            return (S) (Record) reader.invokeExact(row);
        } catch (Throwable e) {
            throw failure(e);
        }
    }

    void write(Record state, int[] rows, int at) {
        try {
            System.arraycopy((int[]) writer.invokeExact(state), 0, rows, at, width);
        } catch (Throwable e) {
            throw failure(e);
        }
    }

    /** What an accessor or constructor has thrown, which is never a checked exception. */
    private static RuntimeException failure(Throwable thrown) {
        if (thrown instanceof Error error) {
            throw error;
        }
        return (RuntimeException) thrown;
    }
}
