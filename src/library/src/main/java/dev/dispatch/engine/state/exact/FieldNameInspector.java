package dev.dispatch.engine.state.exact;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.PropertyName;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.deser.BeanDeserializerBuilder;
import tools.jackson.databind.deser.SettableBeanProperty;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.bean.BeanDeserializerBase;
import tools.jackson.databind.deser.std.DelegatingDeserializer;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.introspect.ClassIntrospector;
import tools.jackson.databind.util.NameTransformer;
import tools.jackson.databind.util.TokenBuffer;

/**
 * Looks at the names in a JSON object before its class reads it: drops stale aliases, and reports to
 * {@link ReadReport}.
 */
final class FieldNameInspector extends ValueDeserializerModifier {
    /**
     * If false, only classes with aliases, an any-setter or unwrapped values are checked. Jackson itself reports the
     * unknown fields of other classes.
     */
    private final boolean checksEveryClass;

    FieldNameInspector(boolean checksEveryClass) {
        this.checksEveryClass = checksEveryClass;
    }

    @Override
    public BeanDeserializerBuilder updateBuilder(
            DeserializationConfig config, BeanDescription.Supplier bean, BeanDeserializerBuilder builder) {
        builder.setIgnoreUnknownProperties(false);
        for (BeanPropertyDefinition property : bean.get().findProperties()) {
            if (!builder.hasProperty(property.getFullName())) {
                builder.addIgnorable(property.getName()); // a computed getter
            }
        }
        return builder;
    }

    @Override
    public ValueDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> deserializer) {
        if (!(deserializer instanceof BeanDeserializerBase beans)) {
            return deserializer;
        }
        PropertyNames propertyNames = propertyNames(config, bean.get(), beans);
        boolean hasAliases = propertyNames.properties().stream()
                .anyMatch(property -> !property.aliases().isEmpty());
        boolean unwraps =
                bean.get().findProperties().stream().anyMatch(property -> unwrapper(config, property) != null);
        if (unwraps) {
            Set<String> names = new HashSet<>();
            collectNames(config, bean.get(), NameTransformer.NOP, List.of(), names);
            return new InspectingDeserializer(beans, propertyNames, names, true);
        }
        boolean hasAnySetter = hasAnySetter(config, bean.get(), beans);
        boolean knowsAllNames = !hasAnySetter && bean.get().getObjectIdInfo() == null;
        return checksEveryClass || hasAliases || hasAnySetter
                ? new InspectingDeserializer(beans, propertyNames, Set.of(), checksEveryClass && knowsAllNames)
                : beans;
    }

    private static boolean hasAnySetter(
            DeserializationConfig config, BeanDescription bean, BeanDeserializerBase beans) {
        SettableBeanProperty[] arguments = beans.getValueInstantiator().getFromObjectArguments(config);
        return bean.findAnySetterAccessor() != null
                || Stream.ofNullable(arguments)
                        .flatMap(Stream::of)
                        .map(SettableBeanProperty::getMember)
                        .anyMatch(member -> member != null
                                && Boolean.TRUE.equals(
                                        config.getAnnotationIntrospector().hasAnySetter(config, member)));
    }

    /**
     * Returns how an unwrapped property renames its fields. Deserializers expose that only since Jackson 3.1, which
     * Spring Boot 4.0.0 lacks.
     */
    private static @Nullable NameTransformer unwrapper(DeserializationConfig config, BeanPropertyDefinition property) {
        AnnotatedMember member = property.getPrimaryMember();
        return member == null ? null : config.getAnnotationIntrospector().findUnwrappingNameTransformer(config, member);
    }

    /** Adds the names and aliases of a class and of its unwrapped values, with their prefixes. */
    private static void collectNames(
            DeserializationConfig config,
            BeanDescription bean,
            NameTransformer prefix,
            List<JavaType> owners,
            Set<String> names) {
        for (BeanPropertyDefinition property : bean.findProperties()) {
            NameTransformer inner = unwrapper(config, property);
            JavaType type = property.getPrimaryType();
            if (inner == null) {
                names.add(prefix.transform(property.getName()));
                Stream.ofNullable(property.getPrimaryMember())
                        .flatMap(member -> Stream.ofNullable(
                                config.getAnnotationIntrospector().findPropertyAliases(config, member)))
                        .flatMap(List::stream)
                        .forEach(alias -> names.add(prefix.transform(alias.getSimpleName())));
            } else if (!owners.contains(type)) {
                ClassIntrospector classes = config.classIntrospectorInstance();
                collectNames(
                        config,
                        classes.introspectForDeserialization(type, classes.introspectClassAnnotations(type)),
                        NameTransformer.chainedTransformer(prefix, inner),
                        Stream.concat(owners.stream(), Stream.of(type)).toList(),
                        names);
            }
        }
    }

    private static PropertyNames propertyNames(
            DeserializationConfig config, BeanDescription bean, BeanDeserializerBase beans) {
        Set<String> ignored = new HashSet<>(bean.getIgnoredPropertyNames());
        JsonIgnoreProperties.Value ignorals =
                config.getDefaultPropertyIgnorals(bean.getBeanClass(), bean.getClassInfo());
        if (ignorals != null) {
            ignored.addAll(ignorals.findIgnoredForDeserialization());
        }
        Map<String, SettableBeanProperty> settable = new LinkedHashMap<>();
        beans.properties().forEachRemaining(property -> settable.put(property.getName(), property));
        List<PropertyNames.Property> properties = new ArrayList<>();
        for (BeanPropertyDefinition definition : bean.findProperties()) {
            SettableBeanProperty property = settable.get(definition.getName());
            if (property == null || ignored.contains(definition.getName())) {
                ignored.add(definition.getName());
            } else {
                List<String> aliases = property.findAliases(config).stream()
                        .map(PropertyName::getSimpleName)
                        .filter(alias -> !settable.containsKey(alias))
                        .toList();
                properties.add(new PropertyNames.Property(definition.getName(), definition.getInternalName(), aliases));
            }
        }
        return new PropertyNames(bean.getBeanClass(), properties, ignored, beans.isCaseInsensitive());
    }

    private static final class InspectingDeserializer extends DelegatingDeserializer {
        private final PropertyNames propertyNames;

        /** Further names that are known: those of unwrapped values, and those that the owner's property ignores. */
        private final Set<String> otherNames;

        /**
         * Jackson tells no handler about unknown fields if a record has unwrapped values, or if its constructor throws.
         */
        private final boolean reportsUnknown;

        InspectingDeserializer(
                ValueDeserializer<?> beans,
                PropertyNames propertyNames,
                Set<String> otherNames,
                boolean reportsUnknown) {
            super(beans);
            this.otherNames = otherNames;
            this.reportsUnknown = reportsUnknown;
            this.propertyNames = propertyNames;
        }

        @Override
        protected ValueDeserializer<?> newDelegatingInstance(ValueDeserializer<?> beans) {
            // An annotation on the property may have made the names case-insensitive
            boolean ignoresCase = beans instanceof BeanDeserializerBase contextual && contextual.isCaseInsensitive();
            return new InspectingDeserializer(
                    beans,
                    new PropertyNames(
                            propertyNames.type(), propertyNames.properties(), propertyNames.ignored(), ignoresCase),
                    otherNames,
                    reportsUnknown);
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            var contextual = (InspectingDeserializer) super.createContextual(context, property);
            if (property == null || property.getMember() == null) {
                return contextual;
            }
            Set<String> names = new HashSet<>(otherNames);
            names.addAll(context.getAnnotationIntrospector()
                    .findPropertyIgnoralByName(context.getConfig(), property.getMember())
                    .findIgnoredForDeserialization());
            return new InspectingDeserializer(
                    contextual.getDelegatee(), contextual.propertyNames, names, reportsUnknown);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            // After a type id, the parser is already inside the object
            if (!json.hasToken(JsonToken.START_OBJECT) && !json.hasToken(JsonToken.PROPERTY_NAME)) {
                return super.deserialize(json, context);
            }
            Map<String, TokenBuffer> fields = new LinkedHashMap<>();
            String name = json.hasToken(JsonToken.START_OBJECT) ? json.nextName() : json.currentName();
            for (; name != null; name = json.nextName()) {
                json.nextToken();
                fields.put(name, context.bufferAsCopyOfValue(json));
            }
            check(fields.keySet(), ReadReport.current());
            TokenBuffer checked = context.bufferForInputBuffering(json);
            checked.writeStartObject();
            fields.forEach((field, value) -> {
                checked.writeName(field);
                checked.append(value);
            });
            checked.writeEndObject();
            try (JsonParser replay = checked.asParserOnFirstToken(context)) {
                return super.deserialize(replay, context);
            }
        }

        private void check(Set<String> fields, ReadReport report) {
            PropertyNames whole = otherNames.isEmpty() ? propertyNames : propertyNames.with(otherNames);
            if (reportsUnknown) {
                whole.unknown(fields).forEach(report::addUnknown);
            }
            String namingMismatch = whole.namingMismatch(fields);
            if (namingMismatch != null) {
                report.addNamingMismatch(namingMismatch);
            }
            for (PropertyNames.Property property : propertyNames.properties()) {
                // Jackson would take the last name. The first is the fresh one: a version writes its own fields first
                List<String> names = fields.stream()
                        .filter(field -> field.equals(property.name())
                                || property.aliases().contains(field))
                        .toList();
                names.stream().skip(1).forEach(fields::remove);
                property.aliases().forEach(alias -> report.addAlias(alias, property.name()));
            }
        }

        /** The fields of an unwrapped value are mixed with those of its owner, and may have a prefix. */
        @Override
        @SuppressWarnings("unchecked")
        public ValueDeserializer<Object> unwrappingDeserializer(DeserializationContext context, NameTransformer names) {
            return (ValueDeserializer<Object>) _delegatee.unwrappingDeserializer(context, names);
        }
    }
}
