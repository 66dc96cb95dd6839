package dev.dispatch.engine.state;

import static dev.dispatch.engine.state.Codecs.codec;
import static dev.dispatch.engine.state.Codecs.copy;
import static dev.dispatch.engine.state.Codecs.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.DeserializationConfig;
import tools.jackson.databind.deser.ValueInstantiator;
import tools.jackson.databind.deser.ValueInstantiators;
import tools.jackson.databind.deser.std.StdValueInstantiator;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;

class ConstructorTests {

    private record Order(String id, int tries) {
        Order {
            if (tries < 0) {
                throw new IllegalArgumentException("Negative tries");
            }
        }
    }

    @Test
    void failureOfAConstructorIsTheReasonOfTheRead() {
        assertThatIllegalStateException()
                .isThrownBy(() -> codec(Order.class).read(json("{'id':'a','tries':-1}")))
                .withMessageContaining("Negative tries");
    }

    @Test
    void moduleGetsTheStandardInstantiatorAsThatOfKotlinRequires() {
        List<Class<?>> seen = new ArrayList<>();
        ValueInstantiators observer = new ValueInstantiators.Base() {
            @Override
            public ValueInstantiator modifyValueInstantiator(
                    DeserializationConfig config, BeanDescription.Supplier bean, ValueInstantiator given) {
                seen.add(given.getClass());
                return given;
            }
        };
        SimpleModule module = new SimpleModule() {
            @Override
            public void setupModule(SetupContext context) {
                context.addValueInstantiators(observer);
            }
        };
        Order order = new Order("a", 3);

        assertThat(copy(JsonMapper.builder().addModule(module).build(), order)).isEqualTo(order);
        assertThat(seen).containsOnly(StdValueInstantiator.class);
    }
}
