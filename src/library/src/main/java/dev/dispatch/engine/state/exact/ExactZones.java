package dev.dispatch.engine.state.exact;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.Temporal;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DatabindContext;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.DeserializationContext;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.cfg.DateTimeFeature;
import tools.jackson.databind.deser.ValueDeserializerModifier;
import tools.jackson.databind.deser.std.StdScalarDeserializer;
import tools.jackson.databind.ext.javatime.deser.InstantDeserializer;
import tools.jackson.databind.ext.javatime.ser.OffsetDateTimeSerializer;
import tools.jackson.databind.ext.javatime.ser.ZonedDateTimeSerializer;
import tools.jackson.databind.ext.javatime.ser.key.ZonedDateTimeKeySerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.std.StdScalarSerializer;

/**
 * Keeps the zone of a {@code ZonedDateTime} and the offset of an {@code OffsetDateTime}, unless the application has
 * given them a format. Jackson's own features for this would also change how those formats are written and read.
 */
final class ExactZones {
    private ExactZones() {}

    static final class Writing extends ValueSerializerModifier {
        @Override
        public ValueSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
            return serializer.equals(ZonedDateTimeSerializer.INSTANCE)
                            || serializer.equals(OffsetDateTimeSerializer.INSTANCE)
                    ? new Serializer(serializer)
                    : serializer;
        }

        @Override
        public ValueSerializer<?> modifyKeySerializer(
                SerializationConfig config,
                JavaType type,
                BeanDescription.Supplier bean,
                ValueSerializer<?> serializer) {
            return serializer.equals(ZonedDateTimeKeySerializer.INSTANCE) ? new KeySerializer() : serializer;
        }
    }

    static final class Reading extends ValueDeserializerModifier {
        @Override
        public ValueDeserializer<?> modifyDeserializer(
                DeserializationConfig config, BeanDescription.Supplier bean, ValueDeserializer<?> deserializer) {
            return deserializer.equals(InstantDeserializer.ZONED_DATE_TIME)
                            || deserializer.equals(InstantDeserializer.OFFSET_DATE_TIME)
                    ? new Deserializer(deserializer)
                    : deserializer;
        }
    }

    /**
     * The zone of a text without one. A mapper with a time zone writes only the offset of that zone, and means the
     * zone.
     */
    private static ZoneId impliedZone(ZonedDateTime time, DatabindContext context) {
        ZoneId zone = context.getTimeZone().toZoneId().normalized();
        return context.isEnabled(DateTimeFeature.ADJUST_DATES_TO_CONTEXT_TIME_ZONE)
                        && zone.getRules().getOffset(time.toInstant()).equals(time.getOffset())
                ? zone
                : time.getOffset();
    }

    private static final class Serializer extends StdScalarSerializer<Temporal> {
        private final ValueSerializer<?> standard;

        Serializer(ValueSerializer<?> standard) {
            super(Temporal.class);
            this.standard = standard;
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
            JsonFormat.Value format = findFormatOverrides(context, property, standard.handledType());
            return format.hasPattern() || format.getShape().isNumeric()
                    ? standard.createContextual(context, property)
                    : this;
        }

        @Override
        public void serialize(Temporal value, JsonGenerator json, SerializationContext context) {
            String text = DateTimeFormatter.ISO_OFFSET_DATE_TIME.format(value);
            if (value instanceof ZonedDateTime time
                    && !(time.getZone() instanceof ZoneOffset offset && offset.equals(impliedZone(time, context)))) {
                text += "[" + time.getZone() + "]";
            }
            json.writeString(text);
        }
    }

    private static final class KeySerializer extends ValueSerializer<ZonedDateTime> {
        @Override
        public void serialize(ZonedDateTime key, JsonGenerator json, SerializationContext context) {
            json.writeName(DateTimeFormatter.ISO_ZONED_DATE_TIME.format(key));
        }
    }

    static final class Deserializer extends StdScalarDeserializer<Object> {
        private final ValueDeserializer<?> standard;

        Deserializer(ValueDeserializer<?> standard) {
            super(standard.handledType());
            this.standard = standard;
        }

        @Override
        public ValueDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            ValueDeserializer<?> contextual = standard.createContextual(context, property);
            return findFormatOverrides(context, property, handledType()).hasPattern()
                    ? contextual
                    : new Deserializer(contextual);
        }

        @Override
        public Object deserialize(JsonParser json, DeserializationContext context) {
            if (!json.hasToken(JsonToken.VALUE_STRING)) {
                return standard.deserialize(json, context);
            }
            String text = json.getString();
            try {
                if (handledType() == OffsetDateTime.class) {
                    return OffsetDateTime.parse(text);
                }
                ZonedDateTime time = ZonedDateTime.parse(text);
                return text.endsWith("]") ? time : time.withZoneSameInstant(impliedZone(time, context));
            } catch (DateTimeParseException e) {
                return standard.deserialize(json, context); // accepts more spellings, and reports the others
            }
        }
    }
}
