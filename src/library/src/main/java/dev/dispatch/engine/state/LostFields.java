package dev.dispatch.engine.state;

import dev.dispatch.engine.state.ComparedFields.ComparedField;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.cfg.MapperConfig;

/**
 * Finds the fields of a class that Jackson reads, but writes under another name or not at all. A field that Jackson does
 * not read is no finding, because a constructor may compute it.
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
        // Jackson sets a private field if it finds its getter, but it takes isPaid() for the getter of paid
        return !readers.isEmpty() || (Remedies.isRenamedByGetter(field) && !hasArguments);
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
