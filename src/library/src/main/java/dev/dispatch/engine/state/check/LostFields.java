package dev.dispatch.engine.state.check;

import com.fasterxml.jackson.annotation.JsonAnyGetter;
import dev.dispatch.engine.state.check.ComparedFields.ComparedField;
import dev.dispatch.engine.state.exact.PropertyNames;
import java.lang.reflect.Field;
import java.lang.reflect.Modifier;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;

/**
 * Finds the fields of a class that Jackson reads but does not write, or writes but does not read. The latter are
 * findings only in two common cases, because a constructor may compute such a field: a {@code boolean isPaid}, and a
 * final collection.
 *
 * @param hasArguments whether Jackson passes values to a constructor or a builder
 */
record LostFields(MapperConfig<?> config, List<BeanProperty> written, List<BeanProperty> read, boolean hasArguments) {

    Stream<Field> among(List<ComparedField> fields) {
        return fields.stream().map(ComparedField::field).filter(this::isLost);
    }

    private boolean isLost(Field field) {
        List<BeanProperty> writers = propertiesOf(field, written);
        List<BeanProperty> readers = propertiesOf(field, read);
        if (anyReads(read, writers) || anyReads(readers, written)) {
            return false;
        }
        if (!readers.isEmpty()) {
            return true;
        }
        // Jackson sets a private field only if it is not final, and if a getter has its name
        if (Remedies.isRenamedByGetter(field)) {
            return !hasArguments || !Modifier.isFinal(field.getModifiers());
        }
        boolean isContainer =
                Collection.class.isAssignableFrom(field.getType()) || Map.class.isAssignableFrom(field.getType());
        return isContainer
                && !hasArguments
                && writers.stream().anyMatch(writer -> writer.getAnnotation(JsonAnyGetter.class) == null);
    }

    private boolean anyReads(List<BeanProperty> readers, List<BeanProperty> writers) {
        return readers.stream()
                .flatMap(reader -> Stream.concat(
                        Stream.of(reader.getName()),
                        reader.findAliases(config).stream().map(PropertyName::getSimpleName)))
                .anyMatch(name -> writers.stream().map(BeanProperty::getName).anyMatch(name::equals));
    }

    private static List<BeanProperty> propertiesOf(Field field, List<BeanProperty> properties) {
        Set<String> names = Set.copyOf(
                List.of(PropertyNames.normalize(field.getName()), PropertyNames.withoutPrefix(field.getName())));
        return properties.stream()
                .filter(property -> names.contains(PropertyNames.normalize(property.getName()))
                        || (property.getMember() != null
                                && names.contains(PropertyNames.withoutPrefix(
                                        property.getMember().getName()))))
                .toList();
    }
}
