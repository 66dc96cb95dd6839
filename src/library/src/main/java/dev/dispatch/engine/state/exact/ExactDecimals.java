package dev.dispatch.engine.state.exact;

import com.fasterxml.jackson.annotation.JsonFormat;
import java.math.BigDecimal;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.util.JsonParserDelegate;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.jdk.NumberSerializer;
import tools.jackson.databind.ser.std.StdScalarSerializer;

/**
 * Tells a {@code BigDecimal} from a {@code Double} where the declared type does not, as in {@code Map<String, Object>}.
 * A number is a {@code Double} only if Java writes a double that way. A {@code BigDecimal} that looks like another type
 * gets the exponent 0: 10.5E0.
 */
public final class ExactDecimals extends ValueSerializerModifier {
    private final JavaType state;

    ExactDecimals(JavaType state) {
        this.state = state;
    }

    public static JsonParser parser(JsonParser json) {
        return new Parser(json);
    }

    @Override
    public ValueSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
        return bean.getBeanClass() == BigDecimal.class && serializer.getClass() == NumberSerializer.class
                ? new Serializer(serializer)
                : serializer;
    }

    private static boolean looksLikeDouble(String number) {
        return number.equals(Double.toString(Double.parseDouble(number)));
    }

    private final class Serializer extends StdScalarSerializer<BigDecimal> {
        private final ValueSerializer<?> standard;

        Serializer(ValueSerializer<?> standard) {
            super(BigDecimal.class);
            this.standard = standard;
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
            JavaType declared = property == null ? state : property.getType();
            while (declared.getContentType() != null
                    && !declared.getContentType().hasRawClass(declared.getRawClass())) {
                declared = declared.getContentType();
            }
            boolean isUntyped = declared.hasRawClass(Object.class)
                    || declared.hasRawClass(Number.class)
                    || declared.isContainerType();
            return isUntyped
                            && findFormatOverrides(context, property, BigDecimal.class)
                                            .getShape()
                                    != JsonFormat.Shape.STRING
                    ? this
                    : standard.createContextual(context, property);
        }

        @Override
        public void serialize(BigDecimal value, JsonGenerator json, SerializationContext context) {
            String text = value.toString();
            boolean isAmbiguous = value.scale() == 0 || looksLikeDouble(text);
            // Java writes no plus sign and no leading zero in an exponent, so 1.0E-7 becomes 1.0E-07
            json.writeNumber(!isAmbiguous ? text : text.contains("E-") ? text.replace("E-", "E-0") : text + "E0");
        }
    }

    private static final class Parser extends JsonParserDelegate {
        Parser(JsonParser json) {
            super(json);
        }

        @Override
        public NumberTypeFP getNumberTypeFP() {
            return isDecimal() ? NumberTypeFP.BIG_DECIMAL : super.getNumberTypeFP();
        }

        @Override
        public Number getNumberValue() {
            return isDecimal() ? getDecimalValue() : super.getNumberValue();
        }

        @Override
        public Object getNumberValueDeferred() {
            return isDecimal() ? getDecimalValue() : super.getNumberValueDeferred();
        }

        private boolean isDecimal() {
            return hasToken(JsonToken.VALUE_NUMBER_FLOAT) && !looksLikeDouble(getString());
        }
    }
}
